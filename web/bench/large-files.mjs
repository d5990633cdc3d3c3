// The longest task of the page's own thread while the largest files are opened, run, saved and judged.
//
// Prints one line of JSON.
import { choose, leaveEditor, openEditor, openInPlayer, turnTo } from '../e2e/helpers.mjs';
import { inPage } from './measure.mjs';
import { trace } from './tasks.mjs';

/** Nearly as many bytes, steps and different texts as a scenario may have. */
const SCENARIO = JSON.stringify({
  version: 1, title: 'Many steps', protocol: { kind: 'single_leader', nodes: 3 },
  clients: Array.from({ length: 12 }, (_, client) => ({
    name: `c${client}`,
    does: Array.from({ length: 780 }, (_, step) => ({ wait_ms: 10, write: { k: `${client}-${step}`.padStart(40, 't') } })),
  })),
}, null, 1);

const OPERATION = '{"session":"A","op":"read","key":"x","value":null,"invoke":0,"return":1}';

const figures = await inPage(async (page) => {
  const session = await page.context().browser().newBrowserCDPSession();
  /** @param {() => Promise<unknown>} meanwhile */
  const longest = async (meanwhile) => ({ ms: Math.round(Math.max(...(await trace(session, meanwhile)).tasks.map(({ ms }) => ms))) });
  const input = page.locator('input[type=file]');
  /** Puts a file into the page's input, without telling the page. Sending it there is not the page's work. */
  const prepareFile = (/** @type {string} */ name, /** @type {string} */ text, bytes = 0) => input.evaluate((/** @type {HTMLInputElement} */ field, file) => {
    const chosen = new DataTransfer();
    chosen.items.add(new File([file.text.padEnd(file.bytes)], file.name));
    field.files = chosen.files;
  }, { name, text, bytes });

  await openEditor(page);
  await prepareFile('steps.json', SCENARIO);
  const opened = await longest(async () => {
    await input.dispatchEvent('change');
    await page.locator('.write .stage', { hasText: 'c11' }).waitFor();
  });
  const run = await longest(async () => {
    await openInPlayer(page);
    await page.locator('[data-run-title="Many steps"]').waitFor();
    await page.locator('.making').waitFor({ state: 'detached' });
  });
  const edited = await longest(async () => {
    await openEditor(page);
    await leaveEditor(page);
  });

  await choose(page, 'Share');
  await page.getByRole('combobox', { name: 'File' }).selectOption('All records: JSON Lines');
  const dialog = page.getByRole('dialog');
  const saved = await longest(async () => {
    await Promise.all([page.waitForEvent('download'), dialog.getByRole('button', { name: 'Save', exact: true }).click()]);
    await dialog.getByText('Saved.').waitFor();
  });

  await turnTo(page, 'history');
  await page.locator('#history-text').waitFor();
  await prepareFile('large.jsonl', OPERATION, 32 * 1024 * 1024);
  const judged = await longest(async () => {
    await input.dispatchEvent('change');
    await page.locator('.verdicts > li').first().waitFor();
  });
  return { opened, run, edited, saved, judged };
});
console.log(JSON.stringify(figures));
