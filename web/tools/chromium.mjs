// Finds the browser for the tests, and its arguments: the machine's own Chromium, which must not connect to other
// hosts.
import { findProgram } from './programs.mjs';

const NAMES = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome-stable',
  'google-chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

/** The path of the browser: the value of CHROMIUM, or else the first one found. */
export function executablePath() {
  const found = findProgram('CHROMIUM', NAMES);
  if (!found) throw new Error('No Chromium here: install it, or name one in the variable CHROMIUM.');
  return found;
}

/**
 * Features that the browser starts without. The first two belong to its address bar, which is not visible here. They
 * took as much time in each new window as the page itself. The others are in Playwright's own list, which this list
 * replaces.
 */
const WITHOUT = [
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'AimEnabled',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'DialMediaRouteProvider',
  'GlobalMediaControls',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'ThirdPartyStoragePartitioning',
  'Translate',
];

/** `--no-sandbox` is there because tests may run as root. The rest keeps the browser from connecting to other hosts. */
export const ARGUMENTS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  `--disable-features=${WITHOUT.join()}`,
];
