// The page that judges a history.
import { test, expect } from '../../fixtures.mjs';
import { choose, dropFile, now_us, open, openRunInEditor, scrub, typed } from '../../helpers.mjs';

const NAMES = ['Linearizable', 'Sequential', 'Causal', 'Causal convergent', 'Read your writes', 'Monotonic reads', 'Monotonic writes', 'Writes follow reads'];

const judgeText = async (page, lines) => {
  await page.getByRole('textbox', { name: 'The history' }).fill(lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n'));
  await page.getByRole('button', { name: 'Judge it' }).click();
};

const verdicts = (page) => page.locator('.verdicts > li').evaluateAll((rows) => rows.map((row) => row.dataset.verdict));

test('is reached from the top; the example is broken, and drawn; the run is where it was', { tag: ['@desk', '@phone'] }, async ({ page, axe }) => {
  await open(page);
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await choose(page, 'Judge a history');
  await expect(page.getByRole('heading', { level: 2, name: 'Judge a history' })).toBeInViewport();
  await expect(page.locator('main')).toBeFocused();
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(page.locator('.verdicts .title')).toHaveText(NAMES);
  // Bob's read of 12 had ended before Carol's read began, but she read 10.
  const linearizable = page.locator('.verdicts > li').first();
  await expect(linearizable).toHaveAttribute('data-verdict', 'no');
  const verdict = page.getByRole('region', { name: '“Linearizable” is broken' });
  await expect(verdict).toBeFocused();
  await expect(verdict).toContainText('Lines 2, 3, 4 prove it together.');
  // The verdict and its whole picture are at the top of the window.
  const picture = verdict.locator('.overall').getByRole('img');
  await expect(picture).toBeInViewport({ ratio: 0.99 });
  expect((await verdict.getByRole('heading').boundingBox())?.y).toBeLessThan(200);
  expect(await picture.evaluate((lanes) => lanes.scrollWidth - lanes.clientWidth)).toBe(0);
  await expect(picture).toHaveAccessibleName(/line 2, Alice: price = 12; line 3, Bob: reads price: 12; line 4, Carol: reads price: 10/);
  await expect(page.locator('.verdicts > li').nth(1)).toHaveAttribute('data-verdict', 'yes');
  await axe();
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);

  // The text is beside the verdict, or one step away. The next verdict brings the top back.
  const change = page.getByRole('button', { name: 'Change the history' });
  if (await change.isVisible()) await change.click();
  await expect(page.getByRole('textbox', { name: 'The history' })).toBeInViewport();
  await page.getByRole('button', { name: 'Judge it' }).click();
  await expect(verdict).toBeFocused();
  await expect(picture).toBeInViewport({ ratio: 0.99 });

  await page.getByRole('link', { name: 'Back to the run' }).click();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  expect(await now_us(page)).toBe(at_us);
});

test('the history of the run is judged as its monitors judge the run', async ({ page }) => {
  await open(page);
  await choose(page, 'Judge a history');
  await page.getByRole('button', { name: 'This run’s history' }).click();
  await expect(page.locator('.given').getByRole('status')).toHaveText(/The double transfer, to its end\./);
  const row = (name) => page.locator('.verdicts > li', { hasText: name });
  await expect(row('Linearizable')).toHaveAttribute('data-verdict', 'no');
  await expect(row('Read your writes')).toHaveAttribute('data-verdict', 'no');
  const text = await page.getByRole('textbox', { name: 'The history' }).inputValue();
  for (const line of text.trim().split('\n')) expect(() => JSON.parse(line)).not.toThrow();
});

test('a bad line is refused by its number, its field and what is allowed; nothing is lost', async ({ page }) => {
  await page.goto('./#history');
  const good = { session: 'A', op: 'write', key: 'x', value: 1, invoke: 0, return: 1 };
  await judgeText(page, [good, { ...good, op: 'wipe' }]);
  await expect(page.getByRole('alert')).toHaveText(/line 2.*op.*wipe.*write.*read.*cas/i);
  await expect(page.getByRole('textbox', { name: 'The history' })).toHaveValue(/wipe/);
  await judgeText(page, [good, { session: 'B', op: 'read', key: 'x', value: 1, invoke: 2, return: 3 }]);
  await expect(page.getByRole('alert')).toHaveCount(0);
  await expect(page.locator('.verdicts > li')).toHaveCount(NAMES.length);
  expect((await verdicts(page)).slice(0, 3)).toEqual(['yes', 'yes', 'yes']);
});

test('an address opens an example of a course, and a “yes” draws its order', async ({ page, axe }) => {
  await page.goto('./#history=overlapping-writes');
  const top = page.locator('.overall');
  await expect(top.getByRole('img')).toHaveAccessibleName('Linearizable, the order that proves it: Ann: x = 3; then Cy: reads x: 3; then Ann: x = 8; then Bob: reads x: 8');
  await expect(top.locator('circle')).toHaveCount(4);
  await expect(page.getByRole('textbox', { name: 'The history' })).toHaveValue(/Ann: \|-Wx3-\|/);
  await axe();
  await page.getByText('Examples from courses').click();
  await page.getByRole('link', { name: 'Causal, but not sequential' }).click();
  await expect(page.locator('.verdicts .state').first()).toHaveText('broken');
  expect((await verdicts(page)).slice(0, 3)).toEqual(['no', 'no', 'yes']);
  await page.goto('./#history=no-such-example');
  await expect(page.getByRole('alert')).toContainText('no example has this name');
});

test('a file is judged', async ({ page }) => {
  await page.goto('./#history');
  const text = [
    '{"initial":{"x":0},"version_order":{"x":[0,1]}}',
    '{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}',
    '{"session":"A","op":"read","key":"x","value":0,"invoke":2,"return":3}',
  ].join('\n');
  await page.locator('input[type=file]').setInputFiles({ name: 'mine.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) });
  await expect(page.locator('.verdicts > li').nth(4)).toHaveAttribute('data-verdict', 'no');
  await expect(page.locator('.verdicts > li').nth(4)).toContainText('Lines 2, 3 prove it together.');
  await expect(page.locator('.given').getByRole('status')).toHaveText('mine.jsonl');
});

/** Makes the page's worker run this script instead of its own. */
const employ = async (page, script) => {
  await page.unrouteAll();
  await page.route('**/worker.js', (route) => route.fulfill({ contentType: 'text/javascript', body: script }));
};

test('the page goes on while a history is judged, and another text takes its place', async ({ page }) => {
  await page.goto('./#history');
  const judging = page.getByText('Judging…');
  // This judge never reaches a verdict.
  await employ(page, '');
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(judging).toBeVisible();
  await page.getByText('What a line looks like').click();
  await expect(page.getByText('Values are any JSON scalars')).toBeVisible();
  await page.getByRole('textbox', { name: 'The history' }).fill('{}');
  await expect(judging).toHaveCount(0);
  await page.getByRole('button', { name: 'Judge it' }).click();
  await expect(judging).toBeVisible();

  await page.unrouteAll();
  await judgeText(page, [{ session: 'A', op: 'read', key: 'x', value: null, invoke: 0, return: 1 }]);
  await expect(page.locator('.verdicts > li')).toHaveCount(NAMES.length);
  await expect(judging).toHaveCount(0);
});

test('“Judge it” judges a file again that is still being judged', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  // This judge never reaches a verdict.
  await employ(page, '');
  const buffer = Buffer.from(JSON.stringify({ session: 'A', op: 'read', key: 'x', value: null, invoke: 0, return: 1 }));
  await page.locator('input[type=file]').setInputFiles({ name: 'mine.jsonl', mimeType: 'text/plain', buffer });
  await expect(page.getByText('Judging…')).toBeVisible();
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Judge it' }).click();
  await expect(page.locator('.verdicts > li')).toHaveCount(NAMES.length);
  await expect(page.locator('.given').getByRole('status')).toHaveText('mine.jsonl');
});

test('a judge that stops early says so, and the next one judges', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const refused = page.getByRole('alert');
  await employ(page, "addEventListener('message', () => postMessage(null));");
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(refused).toContainText('The judge stopped before it reached a verdict.');
  await refused.getByRole('button', { name: 'Close' }).click();
  await page.unrouteAll();
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(page.locator('.verdicts > li')).toHaveCount(NAMES.length);
});

test('if nothing was judged, nothing is kept, and the reason is said', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const unknown = Array(NAMES.length).fill('unknown');
  await page.getByRole('button', { name: 'Judge it' }).click();
  const status = page.locator('#history section').getByRole('status');
  await expect(status).toHaveText('Nothing was judged. The history has no operations. The grey lines in the box are only an example.');
  expect(await verdicts(page)).toEqual(unknown);
  await expect(page.locator('.verdicts .state')).toHaveText(Array(NAMES.length).fill('not tested'));

  await judgeText(page, [{ session: 'A', op: 'read', key: 'x', invoke: 0, return: null }]);
  await expect(status).toHaveText('Nothing was judged. The history has only reads of unknown outcome, and they say nothing.');
  expect(await verdicts(page)).toEqual(unknown);

  await judgeText(page, [{ session: 'A', op: 'write', key: 'x', value: 1, invoke: 0, return: 1 }]);
  await expect(page.locator('.verdicts > li').first()).toContainText('no read and no cas returned');
  expect(await verdicts(page)).toEqual(unknown);
});

test('with one primary, the times of the writes show that a read went back', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const back = [
    { session: 'A', op: 'write', key: 'x', value: 1, invoke: 0, return: 1 },
    { session: 'B', op: 'write', key: 'x', value: 2, invoke: 2, return: 3 },
    { session: 'C', op: 'read', key: 'x', value: 2, invoke: 4, return: 5 },
    { session: 'C', op: 'read', key: 'x', value: 1, invoke: 6, return: 7 },
  ];
  const monotonic = page.locator('.verdicts > li').nth(5);
  await judgeText(page, back);
  await expect(monotonic).toHaveAttribute('data-verdict', 'yes');
  await page.getByRole('checkbox', { name: 'The store has one primary' }).check();
  await judgeText(page, back);
  await expect(monotonic).toHaveAttribute('data-verdict', 'no');
});

test('a typed history is there again after the run, a reload and another text', async ({ page }) => {
  await page.goto('./#history');
  const box = page.getByRole('textbox', { name: 'The history' });
  const mine = '{"session":"MINE","op":"write","key":"x","value":1,"invoke":0,"return":1}';
  await judgeText(page, [mine]);
  await expect(page.locator('.verdicts > li')).toHaveCount(NAMES.length);
  await page.getByRole('link', { name: 'Back to the run' }).click();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  await page.goBack();
  await expect(box).toHaveValue(mine);
  await page.reload();
  await expect(box).toHaveValue(mine);

  const again = page.getByRole('button', { name: 'Show my text again' });
  await expect(again).toHaveCount(0);
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(box).toHaveValue(/Alice/);
  await again.click();
  await expect(box).toHaveValue(mine);
  await expect(again).toHaveCount(0);
});

test('a history that is too long for the box is judged, and judged again', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const box = page.getByRole('textbox', { name: 'The history' });
  const lines = Array.from({ length: 5_000 }, (_, at) => JSON.stringify({ session: 'A', op: 'write', key: 'x', value: at, invoke: 2 * at, return: 2 * at + 1 }));
  const buffer = Buffer.from(lines.join('\n'));
  await page.locator('input[type=file]').setInputFiles({ name: 'long.jsonl', mimeType: 'text/plain', buffer });
  const said = page.locator('#history section').getByRole('status');
  await expect(said).toHaveText('5000 operations of 1 session on 1 key judged.');
  await expect(box).toHaveValue('');
  await expect(box).toHaveAttribute('placeholder', /too long to show/);
  await page.getByRole('button', { name: 'Judge it' }).click();
  await expect(page.getByText('Judging…')).toHaveCount(0);
  await expect(said).toHaveText('5000 operations of 1 session on 1 key judged.');
  await judgeText(page, [{ session: 'A', op: 'write', key: 'x', value: 1, invoke: 0, return: 1 }]);
  await expect(said).toHaveText('1 operation of 1 session on 1 key judged.');
});

test('a workbook is refused as one, and tables can be chosen', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const file = page.locator('input[type=file]');
  await expect(file).toHaveAttribute('accept', /\.edn,\.csv/);
  await file.setInputFiles({ name: 'mine.xlsx', mimeType: 'text/plain', buffer: Buffer.from('PK\x03\x04\x14\0\xff[Content_Types].xml', 'latin1') });
  await expect(page.getByRole('alert')).toHaveText(/“mine.xlsx” was not opened: it is an Excel workbook.*Save the table as CSV/);
});

/** The keys é and è as some spreadsheets save them. Read as UTF-8, both letters would become �. */
const inWindows1252 = (text) => ({ name: 'mine.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text, 'latin1') });

test('a refused file can be corrected, unless its text can’t be read', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#history');
  const box = page.getByRole('textbox', { name: 'The history' });
  const mine = '{"session":"A","op":"read","key":"x","value":null,"invoke":0,"return":1}';
  await box.fill(mine);
  const file = page.locator('input[type=file]');
  await file.setInputFiles(inWindows1252(
    '{"session":"A","op":"write","key":"é","value":1,"invoke":0,"return":1}\n{"session":"B","op":"read","key":"è","value":null,"invoke":2,"return":3}',
  ));
  await expect(page.getByRole('alert')).toHaveText(/“mine.jsonl” was not opened: .*Save it as UTF-8, then open it again\./);
  await expect(box).toHaveValue(mine);
  await expect(page.locator('.verdicts')).toHaveCount(0);

  const bad = { name: 'bad.jsonl', mimeType: 'text/plain', buffer: Buffer.from('{"session":"A","op":"wipe"}') };
  await file.setInputFiles(bad);
  await expect(page.getByRole('alert')).toHaveText(/^bad.jsonl: line 1: op: "wipe"/);
  await expect(box).toHaveValue(/wipe/);
  await page.getByRole('button', { name: 'Show my text again' }).click();
  await expect(box).toHaveValue(mine);
  // After a correction, the same file is read again.
  await file.setInputFiles({ ...bad, buffer: Buffer.from(mine.replace('"x"', '"y"')) });
  await expect(box).toHaveValue(/"y"/);
  await expect(page.getByRole('alert')).toHaveCount(0);

  // The large file is made in the page, because sending it there takes long.
  await file.evaluate((/** @type {HTMLInputElement} */ input) => {
    const chosen = new DataTransfer();
    chosen.items.add(new File([new Uint8Array(32 * 1024 * 1024 + 1)], 'large.jsonl'));
    input.files = chosen.files;
    input.dispatchEvent(new Event('change', { bubbles: true }));
  });
  await expect(page.getByRole('alert')).toHaveText(/too large. At most 32 MiB/);
  await expect(box).toHaveValue(/"y"/);
});

test('nothing of a refused file can be run', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await openRunInEditor(page);
  const before = await typed(page);
  expect(before).toMatch(/double transfer/);
  const file = page.locator('input[type=file]');
  const alert = page.locator('.problems .refused');
  await file.setInputFiles(inWindows1252(before.replace('The double transfer', 'Zoé’s transfer').replace('’', "'")));
  await expect(alert).toHaveText(/“mine.jsonl” was not opened: .*Save it as UTF-8, then open it again\./);
  expect(await typed(page)).toBe(before);
  await file.setInputFiles({ name: 'large.json', mimeType: 'application/json', buffer: Buffer.alloc(1024 * 1024 + 1, ' ') });
  await expect(alert).toHaveText(/“large.json” was not opened: .*At most 1 MiB/);
  expect(await typed(page)).toBe(before);
});

test('a verdict is about the history beside it: after a dropped file, typing, a reload and a shared link', async ({ page }) => {
  const [box, headline] = [page.getByRole('textbox', { name: 'The history' }), page.locator('#verdict h3')];
  const mine = 'P1: |--W(x)a--| |--R(x)a--|';
  await page.goto('./#history=stale-read');
  await expect(headline).toContainText('is broken');
  await dropFile(page, 'mine.txt', mine);
  await expect(headline).toBeVisible();
  await expect(headline).not.toContainText('is broken');
  await choose(page, 'Share');
  const link = await page.getByLabel('Link', { exact: true }).inputValue();
  await page.reload();
  await expect(box).toHaveValue(mine);
  await page.goto(link);
  await expect(headline).toBeVisible();
  await box.fill('P1: W(x)a R(x)b');
  await expect(headline).toBeHidden();
});
