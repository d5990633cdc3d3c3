// "Write your own": the picture follows the text, the text follows the diagram, and nothing is lost.
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { choose, dropFile, editor, leaveEditor, now_us, open, openEditor, openInPlayer, openRunInEditor, paste, scrub, storyTitle, turnTo, typed } from '../../helpers.mjs';

const JSON_TEXT = `{
  // Ann reads what she wrote.
  "version": 1, "title": "Mine",
  "protocol": { "kind": "single_leader", "nodes": 2 },
  "network": { "replication_lag_ms": 10 }, "reads": { "policy": "any" }, "limits": { "time_ms": 400 },
  "clients": [{ "name": "Ann", "does": [
    { "write": { "x": 1 } },
    { "wait_ms": 100, "read": ["x"] }, { "read": ["x"] }, { "read": ["x"] }, { "read": ["x"] }
  ] }]
}`;

const stage = (page) => page.locator('.write .stage');
const error = (page) => page.locator('.problems .refused');
const button = (page, name) => page.getByRole('button', { name, exact: true });
const hasText = (page, text) => expect(editor(page)).toHaveJSProperty('value', text);
const openFile = (page, name, content) => page.locator('input[type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });

/** Opens the editor without a run to come from, and with another text if one is given. */
async function write(page, text) {
  await page.goto('./#write');
  await expect(page.getByRole('textbox', { name: 'Scenario' })).toContainText('Alice');
  if (text) await paste(page, text);
}

test('the picture follows keys and the cursor, and stays while the text has an error', { tag: '@firefox' }, async ({ page, axe }) => {
  await write(page);
  const line = (words) => editor(page).locator('.cm-line', { hasText: words });
  const shown_us = async () => Number(await stage(page).locator('[data-at-us]').getAttribute('data-at-us'));
  await expect.poll(shown_us).toBeGreaterThan(0);
  const end_us = await shown_us();
  await line('Alice writes').click();
  await expect.poll(shown_us).toBeLessThan(end_us);

  await page.keyboard.press('ControlOrMeta+End');
  await page.keyboard.type('\nZoe wri');
  await expect(page.getByRole('option', { name: 'writes', exact: true })).toBeVisible();
  await expect(error(page)).toHaveText(/^line \d+: /);
  await expect(stage(page)).toContainText('Alice');
  await expect(stage(page)).not.toContainText('Zoe');
  await axe();
  await page.keyboard.press('Tab');
  await page.keyboard.type(' y = 7');
  await expect(stage(page)).toContainText('Zoe');
  await expect(error(page)).toHaveCount(0);
  // Without a list of words, Tab leaves the editor.
  await page.keyboard.press('Tab');
  await expect(button(page, 'Save to Your stories')).toBeFocused();
});

test('a draft plays with its false line marked, and one click mends it', async ({ page, axe }) => {
  const draft = 'leader Rome followers Bern\nZoe writes x = 1 reaching nobody\nZoe reads x from Bern gets 1';
  await write(page, draft);
  await expect(error(page)).toContainText('line 3');
  await expect(stage(page)).toContainText('Bern');
  await expect(button(page, 'Make this edit')).toBeVisible();
  await hasText(page, draft);
  await axe();
  await button(page, 'Make this edit').press('Enter');
  await hasText(page, draft.replace('Zoe reads', 'x = 1 reaches Bern\nZoe reads'));
  await expect(error(page)).toHaveCount(0);
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await hasText(page, draft);
  await paste(page, draft.replace('reads', 'raeds'));
  await expect(page.locator('.write .caption')).toContainText('line 3');
  await paste(page, 'leadr Rome');
  await expect(stage(page)).toBeHidden();
});

test('a pasted text loses its fence, and a doubtful name is marked', async ({ page }) => {
  await write(page, '```\nleader Oslo followers Pune sycn\nZoe writes x = 1\n```');
  await expect(stage(page)).toContainText('Zoe');
  await expect(page.locator('.problems')).toContainText('line 2: “Pune sycn”');
  await expect(error(page)).toHaveCount(0);
});

test('a finger or a mouse puts the cursor, and a key replaces several lines', { tag: ['@desk', '@phone'] }, async ({ page, isMobile }) => {
  await write(page);
  const before = await typed(page);
  const line = editor(page).locator('.cm-line', { hasText: 'start x' });
  await (isMobile ? line.tap() : line.click());
  await expect(editor(page)).toHaveJSProperty('selectionStart', before.indexOf('\n\nAlice'));
  for (const key of ['Shift+ArrowDown', 'Shift+ArrowDown', '#']) await page.keyboard.press(key);
  await expect.poll(() => typed(page)).toMatch(/start x = 0#/);
});

test('JSON is completed from the schema, and its errors and warnings are marked', async ({ page }) => {
  await write(page, JSON_TEXT.replace('"nodes": 2', '"nodes": -2'));
  await expect(editor(page).locator('.cm-lintRange-error')).toHaveText(['"nodes": -2']);
  const picture = page.locator('.stage .scene').first();
  await expect(picture).toHaveCSS('filter', /grayscale/);
  await paste(page, JSON_TEXT.replace('"read": ["x"]', '"read": ["y"]'));
  await expect(page.locator('.problems .doubted')).toContainText('Clients read "y", but nobody writes it.');
  await expect(picture).toHaveCSS('filter', 'none');
  await paste(page, '{ "protocol": { ');
  await page.getByRole('textbox').press('ControlOrMeta+End');
  for (const [keys, option] of [['"kin', '"kind"'], ['"leaderl', '"leaderless"']]) {
    await page.keyboard.type(keys);
    await page.getByRole('option', { name: option }).click();
  }
  await hasText(page, '{ "protocol": { "kind": "leaderless"');
});

test('an arrival is dragged, moved by keys and dropped, and the verdicts and the text follow', { tag: ['@desk', '@phone'] }, async ({ page, isMobile }) => {
  await write(page, JSON_TEXT);
  const verdicts = page.locator('.broken-promises');
  await expect(stage(page)).toContainText('Ann');
  await expect(verdicts).toHaveText(/No promise is broken/);
  // The keys find the write on its way to the follower.
  const lanes = page.getByRole('listbox', { name: 'What happened' });
  await lanes.focus();
  const chosen = lanes.getByRole('option', { selected: true });
  const all = await lanes.getByRole('option').allTextContents();
  const place = all.findIndex((words) => words.includes('L sends F1 the message with #1'));
  for (let step = all.length; step > place; step -= 1) await page.keyboard.press('ArrowUp');
  await expect(chosen).toHaveText(all[place]);

  const ring = await page.locator('.arrivals .chosen').boundingBox();
  const area = await lanes.boundingBox();
  const y = ring.y + ring.height / 2;
  const way = [ring.x + ring.width / 2, area.x + area.width * 0.7, area.x + area.width * 0.95];
  if (isMobile) {
    const finger = await page.context().newCDPSession(page);
    for (const x of way) await finger.send('Input.dispatchTouchEvent', { type: x === way[0] ? 'touchStart' : 'touchMove', touchPoints: [{ x, y }] });
    await finger.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  } else {
    await page.mouse.move(way[0], y);
    await page.mouse.down();
    for (const x of way) await page.mouse.move(x, y);
    await page.mouse.up();
  }
  await expect(verdicts).toContainText('Read your writes');
  const arrival_ms = async () => Number(/"at_(?:ms": (\d+)|us": (\d+)\d{3})/.exec(await typed(page)).slice(1).join(''));
  const dragged_ms = await arrival_ms();
  expect(await typed(page)).toContain(JSON_TEXT.slice(0, -2));
  await lanes.press('ArrowLeft');
  await expect.poll(arrival_ms).toBeLessThan(dragged_ms);
  await (isMobile ? button(page, 'Drop it').tap() : lanes.press('Delete'));
  await expect.poll(() => typed(page)).toMatch(/"deliveries": \[\n.*"lost": true }\n {2}]/);
});

test('a text is saved, and its link opens the editor with it', async ({ page }) => {
  await write(page);
  const example = await typed(page);
  // A message that is dropped changes the text form, too.
  await page.locator('.arrivals circle').first().click();
  await button(page, 'Drop it').click();
  await expect(editor(page)).not.toHaveJSProperty('value', example);
  const mine = `${example}# my comment\n`;
  await paste(page, mine);
  const [file] = await Promise.all([page.waitForEvent('download'), button(page, 'Save as a file').click()]);
  expect(file.suggestedFilename()).toMatch(/\.replicascope$/);
  expect(await readFile(await file.path(), 'utf8')).toBe(mine);
  await choose(page, 'Share');
  const link = await page.getByRole('textbox', { name: 'Link' }).inputValue();
  await page.keyboard.press('Escape');
  await paste(page, '{ half');
  await page.goto(link);
  await hasText(page, mine);
  await button(page, 'Show my text again').click();
  await hasText(page, '{ half');
  // Without the name of the editor, it opens the player. The editor can then get its text.
  await page.goto(link.replace('#write', '#'));
  await expect(storyTitle(page)).toHaveText(/^title (.*)$/m.exec(mine)[1]);
  await openRunInEditor(page);
  await hasText(page, mine);
});

test('a dropped story is saved with a button and found again, and an empty text is no mistake', async ({ page }) => {
  await open(page);
  await openEditor(page);
  expect(await typed(page), 'the example, and not the story').not.toMatch(/^\{/);
  const mine = 'leader A followers B\nAnn writes x = 1\n';
  await dropFile(page, 'mine.replicascope', mine);
  await hasText(page, mine);
  await button(page, 'Save to Your stories').click();
  await expect(button(page, '✓ Saved in Your stories')).toBeVisible();
  await paste(page, '');
  await expect(page.getByRole('heading', { name: /^Begin with the copies/ })).toBeVisible();
  await expect(error(page)).toHaveCount(0);
  await page.getByText('Your stories (1)').click();
  await button(page, 'leader A followers B · Ann writes x = 1').click();
  await hasText(page, mine);
  await paste(page, 'leader Z');
  await choose(page, 'Stories');
  await button(page, 'Change the text').click();
  await hasText(page, mine);
});

test.describe('from a story', () => {
  let shipped = '';
  test.beforeEach(async ({ page }) => {
    await open(page);
    await scrub(page, 0.4);
    await openRunInEditor(page);
    shipped = await typed(page);
    expect(shipped).toContain('The double transfer');
  });

  test('a bad text is refused with its field, and the run stays as it was', async ({ page, axe }) => {
    await leaveEditor(page);
    const at_us = await now_us(page);
    expect(at_us).toBeGreaterThan(0);
    await openEditor(page);
    const broken = JSON.parse(shipped);
    for (const [bad, says] of /** @type {[string, RegExp][]} */ ([
      ['{ "version": 1, ', /ends in the middle/],
      [JSON.stringify({ ...broken, network: { replication_lag_ms: -5 } }), /\/network\/replication_lag_ms.*-5.*0/],
      [JSON.stringify({ ...broken, sed: 7 }), /sed/],
      ['['.repeat(100_000), /^line 1/],
    ])) {
      await paste(page, bad);
      await button(page, 'Open in the player').click();
      await expect(error(page)).toContainText(says);
    }
    await axe();
    await leaveEditor(page);
    expect(await now_us(page)).toBe(at_us);

    await openEditor(page);
    expect(await typed(page)).toMatch(/^\[+$/);
    await button(page, 'Text of the last run').click();
    await hasText(page, shipped);
    await paste(page, shipped.replace('The double transfer', 'My own story'));
    await openInPlayer(page);
    await expect(storyTitle(page)).toHaveText('My own story');
  });

  test('a typed scenario outlives a reload, and keeps its comments in the player', async ({ page }) => {
    const mine = shipped.replace('{', '{ // my comment').replace('The double transfer', 'My own story');
    await paste(page, mine);
    await page.reload();
    await hasText(page, mine);
    await openInPlayer(page);
    for (const again of [() => {}, () => page.reload()]) {
      await again();
      await expect(storyTitle(page)).toHaveText('My own story');
      await openEditor(page);
      await hasText(page, mine);
      await leaveEditor(page);
    }
  });

  test('a half-written scenario comes back after the text of a run, and after a file', { tag: '@rare' }, async ({ page }) => {
    const again = button(page, 'Show my text again');
    await paste(page, '{ half');
    await turnTo(page, 'split-brain');
    await expect(storyTitle(page)).toHaveText('Split brain');
    await openEditor(page);
    await hasText(page, '{ half');
    await button(page, 'Text of the last run').click();
    expect(await typed(page)).toContain('Split brain');
    await again.click();
    await hasText(page, '{ half');
    await expect(again).toHaveCount(0);

    const file = shipped.replace('The double transfer', 'From a file');
    await openFile(page, 'good.json', file);
    await hasText(page, file);
    await leaveEditor(page);
    await openEditor(page);
    await hasText(page, file);
    await openInPlayer(page);
    await expect(storyTitle(page)).toHaveText('From a file');
    await openEditor(page);
    await hasText(page, file);
    await again.click();
    await hasText(page, '{ half');
  });

  test('a file with a mistake can be corrected, and one that is no text is refused', { tag: '@rare' }, async ({ page }) => {
    await openFile(page, 'not.json', [0xff, 0xfe, 0x00]);
    await expect(error(page)).toContainText('“not.json” was not opened');
    const wrong = shipped.replace('"title"', '"titel"');
    await openFile(page, 'mine.json', wrong.replaceAll('\n', '\r\n'));
    await expect(error(page)).toHaveText(/^line \d+: .*titel/);
    await hasText(page, wrong);
    await paste(page, shipped);
    await openInPlayer(page);
  });

  test('what is typed is still there on the next visit', { tag: '@rare' }, async ({ page, context }) => {
    await paste(page, '{ half');
    await page.goto('./#history');
    await page.getByRole('textbox', { name: 'The history' }).fill('half a line');
    await page.close();
    const next = await context.newPage();
    await next.goto('./#history');
    await expect(next.getByRole('textbox', { name: 'The history' })).toHaveValue('half a line');
    await open(next);
    await openEditor(next);
    await hasText(next, '{ half');
  });

  test('own stories stay in the gallery until their author deletes them', async ({ page }) => {
    const mine = shipped.replace('{', '{ // my comment').replace('The double transfer', 'My own story');
    // The second one has the title of a story of the site.
    for (const [own, title] of [[mine, 'My own story'], [shipped.replace('{', '{ // the same title'), 'The double transfer']]) {
      await paste(page, own);
      await openInPlayer(page);
      await expect(storyTitle(page)).toHaveText(title);
      await openEditor(page);
    }
    await choose(page, 'Stories');
    const own = page.locator('h2:text("Your stories") + ul').getByRole('link');
    await expect(own).toHaveText(['The double transfer', 'My own story']);
    page.once('dialog', (dialog) => dialog.accept());
    await button(page, 'Delete this story').first().click();
    await expect(own).toHaveText(['My own story']);
    await own.click();
    await expect(page).toHaveURL(/#\?story=/);
    await expect(storyTitle(page)).toHaveText('My own story');
    await openEditor(page);
    await hasText(page, mine);
  });

  test('Back leads from an own story to its text, and then to the story before', { tag: '@rare' }, async ({ page }) => {
    const mine = shipped.replace('The double transfer', 'My own story');
    await paste(page, mine);
    await openInPlayer(page);
    await expect(page).toHaveURL(/story=/);
    await expect(storyTitle(page)).toHaveText('My own story');
    await page.goBack();
    await hasText(page, mine);
    await page.goBack();
    await expect(page).toHaveURL(/#double-transfer/);
    await expect(storyTitle(page)).toHaveText('The double transfer');
  });
});
