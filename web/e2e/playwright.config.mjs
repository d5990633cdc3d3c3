// Every test runs on a desktop and on a phone, in the light theme. Tests with the tag `@desk` do not run on a phone:
// they need a keyboard, or their subject looks the same there. Tests with `@once` run only on the desktop in the light
// theme. Tests of whole pages, and tests that depend on time, also run on a desktop in the dark theme, which simulates
// a slow machine. Tests with `@firefox` run in Firefox too.
import { defineConfig } from '@playwright/test';
import { ARGUMENTS, executablePath } from './chromium.mjs';
import { FIREFOX } from './firefox.mjs';

const DESK = { viewport: { width: 1440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };

// Tests with `@once` would have the same result on a phone and in the dark theme.
const REPEATED = { grepInvert: /@once/ };
const REPEATED_ON_A_PHONE = { grepInvert: /@once|@desk/ };

export default defineConfig({
  testDir: 'tests',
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
    { name: 'desk-light', use: { ...DESK, colorScheme: 'light' } },
    { ...REPEATED, name: 'desk-dark', testMatch: /(everyone|film|moving|watch)\.spec/, use: { ...DESK, colorScheme: 'dark', interrupted: true } },
    { ...REPEATED_ON_A_PHONE, name: 'phone', testIgnore: /geometry\.spec/, use: { ...PHONE, colorScheme: 'light' } },
    // To take a screenshot in Firefox, Playwright writes a style into the page, which breaks the page's policy.
    { name: 'firefox', grep: /@firefox/, use: { ...DESK, ...FIREFOX, screenshot: 'off' } },
  ],
});
