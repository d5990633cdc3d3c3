// For `cargo xtask platforms`. The ordinary tests don't look into this folder.
import { defineConfig } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../../tools/chromium.mjs';

export default defineConfig({
  testDir: '.',
  outputDir: '../test-results',
  workers: 1,
  // A recipe may have to install its platform first.
  timeout: 900_000,
  expect: { timeout: 60_000 },
  reporter: 'list',
  use: {
    launchOptions: { executablePath: executablePath(), args: ARGUMENTS },
    viewport: { width: 1200, height: 800 },
    colorScheme: 'light',
    actionTimeout: 60_000,
    serviceWorkers: 'block',
    screenshot: 'only-on-failure',
  },
});
