// Lets Playwright start the machine's own Firefox, by WebDriver BiDi. Playwright's own build of Firefox is in no
// registry.
import { findProgram } from './programs.mjs';

const NAMES = ['firefox-esr', 'firefox', '/Applications/Firefox.app/Contents/MacOS/firefox'];

/** The settings of a Playwright project that uses it. */
export const FIREFOX = {
  browserName: /** @type {const} */ ('firefox'),
  channel: 'moz-firefox',
  launchOptions: { executablePath: findProgram('FIREFOX', NAMES) },
};
