// A test runs once, on a desktop in the light theme. Its tags change that:
//
//   @rare     Only `cargo xtask test --all` runs it. It is about a rare situation, or another variant of what is tested.
//   @phone    It runs on a phone instead, because that is its subject. With `@desk`, it runs on both.
//   @smoke    It also runs in Firefox.
//
// With `--all`, a test runs once more for each of these:
//
//   @narrow   On a phone.
//   @dark     In the dark theme.
//   @slow     As on a slow machine: see `interrupted` in `fixtures.mjs`.
//   @firefox  In Firefox.
import { defineConfig } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { FIREFOX } from '../tools/firefox.mjs';

const DESK = /** @type {const} */ ({ viewport: { width: 1440, height: 900 }, colorScheme: 'light' });
const PHONE = { ...DESK, viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };
// To take a screenshot in Firefox, Playwright writes a style into the page, which breaks the page's policy.
const IN_FIREFOX = /** @type {const} */ ({ ...DESK, ...FIREFOX, screenshot: 'off' });

const NOT_FOR_A_DESK = /^(?!.*@desk).*@phone/;
const NOT_FOR_A_PHONE = /^(?!.*@phone)/;

export default defineConfig({
  testDir: 'tests',
  outputDir: 'test-results',
  fullyParallel: true,
  forbidOnly: !!process.env.CI,
  // A second try only tells a race from a lasting fault. Both fail the run.
  retries: 1,
  failOnFlakyTests: true,
  workers: 2,
  // Tests wait for states. These limits only end a test whose state never comes, so they allow for a very busy machine.
  timeout: 180_000,
  expect: { timeout: 30_000 },
  reporter: 'list',
  use: {
    browserName: 'chromium',
    launchOptions: { executablePath: executablePath(), args: ARGUMENTS },
    // `npx playwright test --trace on` records a trace. If every test did that, each would take half as long again.
    trace: 'off',
    // With service workers, each test would load the whole site to keep it. Only `offline.spec.mjs` and `hosts.spec.mjs` allow them.
    serviceWorkers: 'block',
    screenshot: 'only-on-failure',
  },
  projects: [
    { name: 'desk', grepInvert: [NOT_FOR_A_DESK, /@rare/], use: DESK },
    { name: 'phone', grepInvert: [NOT_FOR_A_PHONE, /@rare/], use: PHONE },
    { name: 'firefox', grep: /@smoke/, use: IN_FIREFOX },
    { name: 'rare-desk', grep: /@rare/, grepInvert: NOT_FOR_A_DESK, use: DESK },
    { name: 'rare-phone', grep: /@rare/, grepInvert: NOT_FOR_A_PHONE, use: PHONE },
    { name: 'rare-narrow', grep: /@narrow/, use: PHONE },
    { name: 'rare-dark', grep: /@dark/, use: { ...DESK, colorScheme: 'dark' } },
    { name: 'rare-slow', grep: /@slow/, use: { ...DESK, interrupted: true } },
    { name: 'firefox-all', grep: /@firefox/, use: IN_FIREFOX },
  ],
});
