// The longest runs and the largest files take many seconds. The page goes on meanwhile.
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, leaveEditor, load, now_us, open, openEditor, openInPlayer } from '../../helpers.mjs';
import { trace } from '../../tasks.mjs';

const keys = Array.from({ length: 32 }, (_, number) => `k${number}`);
const LONG = {
  version: 1, title: 'A long run', protocol: { kind: 'single_leader', nodes: 12 },
  clients: Array.from({ length: 12 }, (_, number) => ({ name: `c${number}`, random: { writes_per_s: 1000, reads_per_s: 1000, keys } })),
  limits: { time_ms: 3_600_000, records: 2_000_000 },
};

test('while a long run is made, the page answers, and the visitor can stop it', { tag: '@once' }, async ({ page }) => {
  test.slow();
  await open(page);
  await load(page, LONG);
  const running = page.locator('.making');
  await expect(running).toHaveText(/^Running… \d+ %/);
  // The page answers a click.
  await choose(page, 'Dark');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  await expect(running).toBeVisible();
  await running.getByRole('button', { name: 'Stop' }).click();
  await expect(running).toHaveCount(0);
  // Whoever goes to the end has it made after all, and can stop that too.
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  await scrubber.fill(await scrubber.getAttribute('max'));
  await expect(running).toBeVisible();
  expect(await now_us(page)).toBe(0);
  await running.getByRole('button', { name: 'Stop' }).click();
  await expect(running).toHaveCount(0);
});

/**
 * How long the longest task of the page's own thread takes meanwhile, in milliseconds of the processor.
 * @param {import('@playwright/test').CDPSession} session one of the whole browser
 * @param {() => Promise<unknown>} meanwhile
 */
const longest_ms = async (session, meanwhile) => {
  const { tasks } = await trace(session, meanwhile);
  return Math.max(...tasks.map(({ ms }) => ms));
};

/** Work that takes about a quarter of a second on a fast machine. No task of the page may take longer. */
const work = () => {
  let sum = 0;
  for (let number = 0; number < 5e7; number++) sum = (sum * 31 + number) % 1_000_003;
  return sum;
};

/**
 * Puts a file into the page's input, without telling the page. Sending it there is the test's work, and takes long.
 * @param {import('@playwright/test').Locator} input
 */
const prepareFile = (input, name, text, bytes = 0) => input.evaluate((/** @type {HTMLInputElement} */ field, file) => {
  const chosen = new DataTransfer();
  chosen.items.add(new File([file.text.padEnd(file.bytes)], file.name));
  field.files = chosen.files;
}, { name, text, bytes });

test('the page answers while the largest files are opened, run, saved and judged', { tag: '@once' }, async ({ page, browser }) => {
  test.slow();
  const session = await browser.newBrowserCDPSession();
  const dialog = page.getByRole('dialog');
  const file = page.locator('input[type=file]');
  await open(page);
  // A trace has only the tasks that begin and end within it.
  const allowed_ms = await longest_ms(session, async () => {
    await drawFrames(page, 3);
    await page.evaluate(work);
    await drawFrames(page, 3);
  });
  const goesOn = async (meanwhile) => expect(await longest_ms(session, meanwhile)).toBeLessThan(allowed_ms);

  // Nearly as many bytes, steps and different texts as a scenario may have.
  const steps = (client) => Array.from({ length: 780 }, (_, step) => ({ wait_ms: 10, write: { k: `${client}-${step}`.padStart(40, 't') } }));
  const text = JSON.stringify({
    version: 1, title: 'Many steps', protocol: { kind: 'single_leader', nodes: 3 },
    clients: Array.from({ length: 12 }, (_, client) => ({ name: `c${client}`, does: steps(client) })),
  }, null, 1);
  await openEditor(page);
  await prepareFile(file, 'steps.json', text);
  await goesOn(async () => {
    await file.dispatchEvent('change');
    await expect(page.locator('.write .stage')).toContainText('c11');
  });
  await goesOn(async () => {
    await openInPlayer(page);
    await expect(page.locator('[data-run-title="Many steps"]')).toBeVisible();
    await expect(page.locator('.making')).toHaveCount(0);
  });
  await goesOn(async () => {
    await openEditor(page);
    await leaveEditor(page);
  });

  await choose(page, 'Share');
  await page.getByRole('combobox', { name: 'File' }).selectOption('All records: JSON Lines');
  await goesOn(async () => {
    await Promise.all([page.waitForEvent('download'), dialog.getByRole('button', { name: 'Save', exact: true }).click()]);
    await expect(dialog.getByText('Saved.')).toBeVisible();
  });

  await page.goto('./#history');
  await expect(page.locator('#history-text')).toBeVisible();
  const operation = '{"session":"A","op":"read","key":"x","value":null,"invoke":0,"return":1}';
  await prepareFile(file, 'large.jsonl', operation, 32 * 1024 * 1024);
  await goesOn(async () => {
    await file.dispatchEvent('change');
    await expect(page.locator('.verdicts > li')).toHaveCount(8, { timeout: 60_000 });
  });
});
