// Figures in other people's pages.
import { test, expect, scratchFolder } from '../../fixtures.mjs';
import { choose, drawFrames, now_us } from '../../helpers.mjs';
import { misfits } from '../../misfits.mjs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { serve } from '../../../tools/server.mjs';

/**
 * Serves a page of another site that shows figures, and the files beside it.
 * @param {string} site
 * @param {string} body
 * @param {Record<string, string | Buffer>} [files]
 * @param {import('../../../tools/server.mjs').Habits} [habits]
 */
async function course(site, body, files = {}, habits = {}) {
  const folder = await scratchFolder();
  const script = `globalThis.heard = []; for (const type of ['ready', 'cursor', 'broken', 'changed', 'ended', 'result', 'error', 'resize'])
    addEventListener('replica-' + type, ({ detail }) => heard.push({ type, ...detail }));`;
  const head = `<!doctype html><link rel="icon" href="data:,"><title>Week 3</title><script>${script}</script><script src="${site}replica-scope.js"></script>`;
  await writeFile(join(folder, 'index.html'), `${head}<body style="margin: 0">${body}`);
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  return serve({ folder, headers: {}, ...habits });
}

/** What the page has heard of one type. */
const heard = (page, type) => page.evaluate((type) => globalThis.heard.filter((message) => message.type === type), type);

/** Calls a method of the page's element. */
const ask = (page, method, ...given) =>
  page.locator('replica-scope').evaluate((element, [method, given]) => element[method](...given), [method, given]);

test.use({ cold: true, viewport: { width: 700, height: 900 } });

test('a figure fits its page, plays there, and says what happens', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer" title="Stale reads"></replica-scope>');
  await page.goto(host.url);
  const figure = page.frameLocator('iframe[title="Stale reads"]');
  const play = figure.getByRole('button', { name: 'Play' });
  await expect(play).toBeVisible();
  await expect.poll(() => heard(page, 'ready')).toEqual([{ type: 'ready', address: 'double-transfer?view=figure', seed: 6 }]);
  // All of it can be seen.
  await expect.poll(async () => (await heard(page, 'resize')).length).toBeGreaterThan(0);
  await expect.poll(async () => (await page.locator('iframe').boundingBox()).height).toBe(640);
  await expect.poll(() => figure.locator('html').evaluate((page) => page.scrollHeight - page.clientHeight)).toBe(0);
  // It takes no focus.
  expect(await page.evaluate(() => document.activeElement.tagName)).toBe('BODY');

  await ask(page, 'seek', 'broken');
  await expect.poll(async () => (await heard(page, 'broken'))[0]).toMatchObject({ promise: 'read_your_writes' });
  // By then the figure's address has the moment. It still goes back to its beginning.
  await expect.poll(() => page.frames()[1].url()).toContain('at=');
  await ask(page, 'reset');
  await expect.poll(async () => (await heard(page, 'cursor')).at(-1)).toMatchObject({ at_ms: 0 });
  await ask(page, 'set', { '/reads/policy': 'leader' });
  await expect.poll(() => heard(page, 'changed')).toMatchObject([{ address: 'double-transfer?set=/reads/policy:leader&view=figure' }]);
  await ask(page, 'set', { '/reads/policy': 'nobody' });
  await expect.poll(() => heard(page, 'error')).toHaveLength(1);
  await ask(page, 'seek', 4000);
  await expect.poll(async () => (await heard(page, 'ended')).at(-1)?.verdicts.read_your_writes).toBe('kept');
  await ask(page, 'seek', 0);
  // At the usual speed, the story could be over before a slow machine has seen it play.
  await figure.locator('.to-tools').click();
  await figure.getByRole('slider', { name: 'Speed' }).fill('0');
  await ask(page, 'play');
  await expect(figure.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await ask(page, 'pause');
  await expect(play).toBeVisible();
  await host.close();
});

test('a figure shows the diagram at the key moment, and says what is wrong with another value', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="leader-crash-quorum" show="diagram" at="key"></replica-scope>');
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  const time = figure.locator('[data-now-us]');
  await expect(figure.locator('.lanes .lane').first()).toBeAttached();
  // This story breaks nothing, so the library names its key moment.
  await expect(time).toHaveAttribute('data-now-us', '3826000');
  await ask(page, 'setAttribute', 'story', 'double-transfer');
  await expect(time).toHaveAttribute('data-now-us', '1189956');
  await ask(page, 'setAttribute', 'set', '/reads/policy:leader');
  // With the fix, the key moment is the end of her read, while a follower is still late.
  await expect(time).toHaveAttribute('data-now-us', '1187520');
  await ask(page, 'setAttribute', 'show', 'chart');
  await expect(figure.getByRole('alert')).toContainText('show=chart: allowed are stage, diagram');
  await host.close();
});

test('a figure takes neither the focus nor the scroll position, whatever it shows', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const shown = ['double-transfer?beside=/reads/policy:leader&view=figure', 'double-transfer?at=broken&view=figure', 'glossary'];
  const frames = shown.map((address) => `<iframe src="${baseURL}#${address}" width="700" height="480"></iframe>`);
  const host = await course(baseURL, `<textarea></textarea><p style="height: 1200px">${frames.join('')}`);
  await page.goto(host.url);
  const [pair, broken, words] = shown.map((_, place) => page.frameLocator('iframe').nth(place));
  await expect(pair.locator('.compare [data-stage-ready]')).toHaveCount(2);
  await expect(broken.locator('.screen.harmed')).toBeVisible();
  await expect(words.locator('#glossary')).toBeVisible();
  await drawFrames(page);
  expect(await page.evaluate(() => [document.activeElement.tagName, scrollY])).toEqual(['BODY', 0]);
  await host.close();
});

test('a figure with one slider fits the size of its attributes, and reports one that it does not know', async ({ page, baseURL, complaints, axe }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope whatif="live" knobs="lag" lanes="read-your-writes" width="700" height="560"></replica-scope>');
  await page.goto(host.url);
  const [element, figure] = [page.locator('replica-scope'), page.frameLocator('iframe')];
  await expect(figure.getByRole('heading', { name: /^\d+\s% of Alice’s reads miss her own write/ })).toBeVisible();
  await expect(figure.locator('.sidebar').locator('input, button, select')).toHaveAccessibleName('Lag');
  await expect(figure.locator('.promise-card')).toHaveCount(0);
  await expect(figure.locator('.stage [data-place^=c]')).toHaveCount(1);
  // The landmarks are those of the course page.
  for (const role of /** @type {const} */ (['main', 'banner', 'region'])) await expect(figure.getByRole(role)).toHaveCount(0);
  for (const [width, height] of [[700, 400], [358, 650]]) {
    await element.evaluate((it, size) => Object.entries(size).forEach(([name, value]) => { it.setAttribute(name, `${value}`); }), { width, height });
    expect(await page.locator('iframe').boundingBox()).toMatchObject({ width, height });
    await expect.poll(() => figure.locator('html').evaluate((it) => [it.scrollWidth, it.scrollHeight])).toEqual([width, height]);
  }
  expect(await heard(page, 'error')).toEqual([]);
  await element.evaluate((it) => {
    it.toggleAttribute('autoplay');
    it.setAttribute('lag', '40');
  });
  await expect(figure.getByRole('alert')).toContainText('autoplay');
  await host.close();
  await page.goto('./#playground?knobs=lag&lanes=read-your-writes,monotonic-reads&view=figure');
  await expect(page.locator('.promise-card').first()).toHaveAccessibleName(/^Read your writes broken in \d+/);
  await page.goto('./#playground?knobs=w,r&lanes=read-your-writes&mode=leaderless&view=figure');
  await expect(page.locator('.fact')).toHaveText([/^needs 2 copies, waits \d/, /^needs 2 copies, waits \d/]);
  await axe();
});

test('a figure of two modes fits a phone on its side, grows in full screen, and prints the outcome of its fault', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope fault="leader-crashes" knobs="mode" choices="async,sync" lanes="" height="560"></replica-scope>');
  await page.setViewportSize({ width: 844, height: 390 });
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  await expect(figure.getByRole('radio')).toHaveCount(2);
  expect((await page.locator('replica-scope').boundingBox()).height).toBeLessThan(390);
  await expect.poll(() => figure.locator('html').evaluate(misfits)).toEqual([]);

  await page.setViewportSize({ width: 1400, height: 800 });
  await figure.getByRole('button', { name: 'Full screen' }).click();
  await expect(figure.locator('.watch')).toHaveCSS('zoom', '2');
  await figure.getByRole('button', { name: 'Leave full screen' }).click();
  await expect(figure.locator('.watch')).toHaveCSS('zoom', '1.4');

  await page.emulateMedia({ media: 'print' });
  await expect(figure.getByText(/^Alice’s Question \d+ is lost/)).toBeVisible();
  await expect(figure.getByRole('row', { name: /^Leader crashes/ })).toHaveText(/lost.*safe/);
  await page.emulateMedia({ media: null });
  await host.close();
});

test('a figure of an older release just plays, in any CSS size', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope v="2" mode="leaderless" whatif="live" choices="sticky" width="min(700px, 100%)" height="calc(100vh - 200px)"></replica-scope>');
  const warned = page.waitForEvent('console', (message) => message.text().startsWith('choices=sticky'));
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  await warned;
  await expect(figure.locator('.promise-card')).toHaveCount(3);
  expect(await page.locator('iframe').boundingBox()).toMatchObject({ width: 700, height: page.viewportSize().height - 200 });
  await page.locator('replica-scope').evaluate((it) => {
    it.setAttribute('height', 'auto');
    it.setAttribute('lag', '40');
  });
  await expect(figure.getByRole('slider', { name: 'Lag' })).toHaveAttribute('aria-valuetext', '40 ms');
  await expect(page.locator('iframe')).toHaveCSS('height', '640px');
  await expect(figure.locator('.error')).toHaveCount(0);
  expect(await heard(page, 'error')).toEqual([]);
  await host.close();
});

test('CSS sets the element’s height, the stage is one Tab stop, and Page Down reaches the page', { tag: '@firefox' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const slides = '<script>onkeydown = (event) => { document.title = event.keyCode; event.preventDefault() }</script>';
  const host = await course(baseURL, `${slides}<replica-scope story="playground" mode="async" whatif="leader-crashes" style="height: 500px"></replica-scope>`);
  await page.goto(host.url);
  await expect.poll(() => heard(page, 'ready')).toHaveLength(1);
  expect((await page.locator('iframe').boundingBox()).height).toBe(500);
  const figure = page.frameLocator('iframe');
  await expect(figure.locator('.printed-still > p').first()).toContainText('lost');
  const [before, buttons] = [figure.locator('.heading button').last(), figure.locator('.stage .hit')];
  await before.focus();
  const stops = [buttons.nth(0), buttons.nth(1), before, buttons.nth(0), figure.locator('.play')];
  for (const [index, key] of ['Tab', 'ArrowRight', 'Shift+Tab', 'Tab', 'Tab'].entries()) {
    await page.keyboard.press(key);
    await expect(stops[index]).toBeFocused();
  }
  const copies = figure.getByRole('slider', { name: 'Copies N' });
  await copies.press('PageDown');
  await expect(page).toHaveTitle('34');
  await expect(copies).toHaveAttribute('aria-valuetext', '3');
  await host.close();
});

for (const { view, width } of [{ view: 'figure', width: 300 }, { view: 'figure', width: 700 }, { view: 'page', width: 390 }]) {
  test(`the stage makes room for more words while its canvas is resized: ${view}, ${width} wide`, { tag: '@rare' }, async ({ page }) => {
    await page.setViewportSize({ width, height: 900 });
    await page.goto(`./#double-transfer?at=broken&view=${view}`);
    await expect(page.locator('.offer .best')).toBeVisible();
    // The real canvas belongs to a worker, which resizes it at a moment of its own.
    const canvas = await page.locator('canvas.moving').evaluateHandle((real) => real.parentNode.appendChild(real.cloneNode()));
    await drawFrames(page);
    await canvas.evaluate((/** @type {HTMLCanvasElement} */ canvas) => {
      canvas.width += 1;
      document.querySelector('.caption p').append(' More words.'.repeat(40));
    });
    await drawFrames(page);
    const overflows = await page.locator('.figure, .heading').evaluateAll((boxes) => boxes.map((box) => box.scrollHeight - box.clientHeight));
    expect(overflows).toEqual([0, 0]);
  });
}

test('an element shows two runs, as wide as its page, even if that limits its frames', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  // reveal.js has this rule for its slides.
  const host = await course(baseURL, '<style>iframe { max-width: 95%; max-height: 95% }</style><replica-scope story="double-transfer" beside="/reads/policy:leader /seed:7"></replica-scope>');
  await page.goto(host.url);
  await expect(page.frameLocator('iframe').locator('.compare [data-stage-ready]')).toHaveCount(2);
  expect((await page.locator('iframe').boundingBox()).width).toBe(700);
  await expect(page.frameLocator('iframe').locator('.says').first()).toContainText('Alice puts $100 into her account.');
  // Nothing would lead to the two runs again.
  await expect(page.frameLocator('iframe').getByRole('button', { name: 'Back to the run' })).toHaveCount(0);
  await host.close();
});

test('a slide hears that an element has grown, so that it can centre it again', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<script>onresize = () => { document.title = document.querySelector("iframe").style.height }</script><replica-scope story="exercise-quorums"></replica-scope>');
  await page.goto(host.url);
  await expect(page).toHaveTitle('700px');
  await host.close();
});

test('a file is found beside the page of the figure, and else in the folder of the site', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  complaints.expect(/404/);
  const files = ['mine.json', 'scenarios/split-brain.json', 'nowhere.json'];
  const host = await course(baseURL, files.map((src) => `<replica-scope src="${src}"></replica-scope>`).join(''), {
    'mine.json': JSON.stringify({ version: 1, title: 'Mine, “ü”', protocol: { kind: 'single_leader', nodes: 2 }, clients: [{ name: 'Zoë', does: [{ write: { a: 1 } }] }] }),
  });
  await page.goto(host.url);
  const figure = (place) => page.locator('iframe').nth(place).contentFrame();
  await expect(figure(0).locator('[data-run-title]')).toHaveAttribute('data-run-title', 'Mine, “ü”');
  await expect(figure(1).locator('[data-run-title]')).toHaveAttribute('data-run-title', 'Split brain');
  await page.locator('iframe').nth(2).scrollIntoViewIfNeeded();
  await expect(figure(2).getByRole('alert')).toContainText('nowhere.json did not load. Check its name');
  await expect(figure(2).locator('[data-run-title]')).toHaveCount(0);
  await host.close();
});

test('an element has the colours of the page around it', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const figures = ['', ' theme="light"'].map((theme) => `<replica-scope story="double-transfer"${theme}></replica-scope>`);
  const host = await course(baseURL, `<div style="background: #111; color: #eee">${figures.join('')}</div>`);
  await page.goto(host.url);
  const colour = (place) => page.locator('iframe').nth(place).contentFrame().locator('body');
  await expect(colour(0)).toHaveCSS('color', 'rgb(233, 235, 239)');
  await expect(colour(1)).toHaveCSS('color', 'rgb(27, 32, 41)');
  await host.close();
});

test('words in an element are for pages without the script, and a scenario is shown however it begins', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const words = [
    'This figure needs JavaScript.\nPlease turn it on.',
    'A figure with one\nleader and two followers, in which\nAlice reads data from a follower.',
    'Leader and followers\nAlice writes a value, and Bob reads an old one.',
    '<p>Story of a stale read.</p>\n<p>Version 2 of the notes has a picture.</p>',
  ];
  const folder = new URL('../../../../figures/', import.meta.url);
  const figures = await Promise.all((await readdir(folder)).filter((name) => /^\w.*\.(replicascope|json)$/.test(name)).map((name) => readFile(new URL(name, folder), 'utf8')));
  const scenarios = [
    ...figures.map((text) => text.replace(/^version.*\n/, '')),
    '# Week 3\nchain Oslo, Lima\nAlice reads x',
    'Alice writes x = 1\nleaders Oslo, Lima',
    'version 1\nan error that its author wants to see',
    '// Week 3\n{ "version": 1 }',
    'leader Oslo followers Lima\nOslo crashes',
    'leadr Oslo\nAlice wrtes x = 1\nsay Both lines have a mistake.',
    'leaders Oslo, Lima<br>Alice reads x',
    '<span>txt</span><pre><code>Anything in a block\nof code.</code></pre>',
  ];
  const host = await course(baseURL, '');
  await page.goto(host.url);
  // Frames that are hidden never load, so only the addresses are made.
  await page.evaluate((texts) => {
    document.body.insertAdjacentHTML('beforeend', `<div hidden>${texts.map((text) => `<replica-scope>${text}</replica-scope>`).join('')}</div>`);
  }, [...words, ...scenarios]);
  const sources = () => page.locator('replica-scope iframe').evaluateAll((frames) => frames.map((frame) => /#\?(\w+)=/.exec(frame.getAttribute('src'))?.[1]));
  await expect.poll(sources).toEqual([...words.map(() => undefined), ...scenarios.map(() => 'story')]);
  await expect(page.getByText('This figure has no story.')).toHaveCount(words.length);
  await host.close();
});

test('an element shows the text form that is written in it, or in its file', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const text = (title) => `title ${title}\nleaderless Oslo, Lima, Pune  w 2  r 1\n\nAlice writes x = 1\n`;
  const indented = `\n${text('Inside').replace(/^/gm, '      ')}`;
  // As Windows saves what was copied from a chat, and with a slip.
  const saved = Buffer.from(`\ufeff~~~\n${text('Beside').replace('Pune', 'Pune sycn')}~~~`.replaceAll('\n', '\r\n'), 'utf16le');
  const host = await course(baseURL, `<replica-scope>${indented}</replica-scope>`, { 'week3.replicascope': saved });
  await page.goto(host.url);
  const title = page.frameLocator('iframe').locator('.head-row h1');
  const element = page.locator('replica-scope');
  await expect(title).toHaveText('Inside');
  await element.evaluate((element) => element.setAttribute('src', 'week3.replicascope'));
  await expect(title).toHaveText('Beside');
  const question = page.frameLocator('iframe').getByText(/line 3: “Pune sycn”/);
  await expect(question).toBeVisible();
  // The text still counts after a move.
  await element.evaluate((element) => {
    element.remove();
    element.removeAttribute('src');
    document.body.append(element);
  });
  await expect(title).toHaveText('Inside');
  await expect(question).toHaveCount(0);
  await host.close();
});

test('a text in Markdown’s paragraph is printed at its last say, and an empty element says so until it gets a story', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const text = 'leader Oslo followers Lima\nAlice writes x = 1 reaching nobody\nsay Lima is late.\nAlice reads x';
  const host = await course(baseURL, `<p><replica-scope show="diagram"><pre>${text}</pre></replica-scope></p>`);
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  await expect(figure.locator('.caption')).toHaveText('Lima is late.');
  await ask(page, 'removeAttribute', 'show');
  await page.emulateMedia({ media: 'print' });
  await expect(figure.locator('.printed-still').getByText('Lima is late.')).toBeVisible();
  await expect(figure.locator('.stage')).toBeHidden();
  await ask(page, 'setAttribute', 'captions', '50 /protocol/ack/mode:sync | Oslo waits.');
  await ask(page, 'setAttribute', 'print', '50 /protocol/ack/mode:sync');
  await expect(figure.locator('.printed-still').getByText('Oslo waits.')).toBeVisible();
  await page.emulateMedia({ media: 'screen' });
  await ask(page, 'replaceChildren');
  await expect(page.getByRole('alert')).toContainText('This figure has no story.');
  await ask(page, 'setAttribute', 'story', 'split-brain');
  await expect(figure.getByRole('heading', { name: 'Split brain' })).toBeVisible();
  await ask(page, 'setAttribute', 'set', '/reads/policy:leader');
  await ask(page, 'removeAttribute', 'story');
  await expect(figure.getByRole('heading', { name: 'The double transfer' })).toBeVisible();
  await expect(page.getByRole('alert')).toHaveCount(0);
  await host.close();
});

test('an element whose story can’t be opened says why, and shows no other one', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  complaints.expect(/404/);
  const host = await course(baseURL, '<replica-scope>leader Oslo followers Lima\nAlice reads x from Rome</replica-scope>');
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  const fails = async (/** @type {string} */ why) => {
    await expect(figure.getByRole('alert')).toContainText(why);
    await expect(figure.locator('.watch, h1')).toHaveCount(0);
    await expect.poll(async () => (await heard(page, 'error')).at(-1)?.text).toContain(why);
  };
  await fails('Rome');
  await ask(page, 'setAttribute', 'text', 'damaged');
  await fails('damaged');
  expect(await heard(page, 'ready')).toEqual([]);
  await ask(page, 'removeAttribute', 'text');
  for (const story of ['split-brain', 'nowhere', 'split-brain']) {
    await ask(page, 'setAttribute', 'story', story);
    if (story === 'nowhere') await fails('nowhere.json did not load');
    else await expect(figure.getByRole('heading', { name: 'Split brain' })).toBeVisible();
  }
  await host.close();
});

test('attributes imply the playground, and a misspelt one and a missing chunk are reported', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  for (const expected of [/another host/, /^failed: .*ERR_FAILED/, /^console: /]) complaints.expect(expected);
  const host = await course(baseURL, '<replica-scope mode="Sync" what-if="two pay" caption="Mine" class="wide" data-id="1"></replica-scope>');
  await page.goto(host.url);
  await expect.poll(async () => (await heard(page, 'ready'))[0]?.address).toContain('mode=sync&whatif=two-pay');
  const errors = async () => (await heard(page, 'error')).map(({ text }) => text).join();
  expect(await errors()).toBe('A part of this link was not used. caption=Mine: there is no such parameter; the nearest is captions.');
  await page.route('**/split_tools.wasm', (route) => route.abort());
  await page.reload();
  await expect.poll(errors).toContain('did not load');
  await host.close();
});

test('figures that the reader has not come near are drawn for printing, and stand still', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const figures = ['double-transfer', 'split-brain'].map((story) => `<p style="height: 20000px"></p><replica-scope story="${story}" play="seen"></replica-scope>`);
  const host = await course(baseURL, figures.join(''));
  await page.goto(host.url);
  await page.emulateMedia({ media: 'print' });
  for (const [place, words] of ['Her payment is missing.', 'Alice and Bob both heard'].entries()) {
    await expect(page.locator('iframe').nth(place).contentFrame().locator('.printed-still')).toContainText(words);
  }
  await drawFrames(page);
  expect(new Set((await heard(page, 'cursor')).map(({ at_ms }) => at_ms))).toEqual(new Set([0]));
  await host.close();
});

test('a reset right after a seek is not lost on a slow connection', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer"></replica-scope>');
  await page.goto(host.url);
  const time = page.frameLocator('iframe').locator('[data-now-us]');
  await expect.poll(() => heard(page, 'ready')).toHaveLength(1);
  await page.route('**/double-transfer.json*', (route) => setTimeout(() => route.continue(), 1000));
  await ask(page, 'seek', 700);
  await ask(page, 'reset');
  await expect(time).toHaveAttribute('data-now-us', '700000');
  await expect(time).toHaveAttribute('data-now-us', '0');
  await host.close();
});

test('an element follows the theme of its page, and keeps what the reader has done', { tag: ['@rare', '@firefox'] }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const styles = '<style>* { transition: none !important } .night { color: oklch(0.9 0.02 250) }</style>';
  const host = await course(baseURL, `${styles}<main class="night"><replica-scope story="double-transfer"><a href="#">For pages without scripts</a></replica-scope></main>`);
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  const [dark, light] = ['rgb(233, 235, 239)', 'rgb(27, 32, 41)'];
  await ask(page, 'seek', 700);
  await expect(figure.locator('[data-now-us]')).toHaveAttribute('data-now-us', '700000');
  // Playwright also finds the slot in the shadow root, which holds the frame.
  await expect(page.locator('replica-scope > :not(slot):visible')).toHaveCount(1);
  for (const [before, after] of [[dark, light], [light, dark], [dark, light]]) {
    await expect(figure.locator('body')).toHaveCSS('color', before);
    await page.locator('main').evaluate((main) => main.classList.toggle('night'));
    await expect(figure.locator('body')).toHaveCSS('color', after);
  }
  await expect(figure.locator('[data-now-us]')).toHaveAttribute('data-now-us', '700000');
  // The address to which it goes back still says dark.
  await ask(page, 'reset');
  await expect(figure.locator('[data-now-us]')).toHaveAttribute('data-now-us', '0');
  await expect(figure.locator('body')).toHaveCSS('color', light);
  expect(await heard(page, 'error')).toEqual([]);
  await host.close();
});

test('without its frame or its script, what is shared is a picture with a link', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  await page.goto('./#split-brain');
  await expect(page.locator('[data-run-title="Split brain"]')).toBeVisible();
  await choose(page, 'Share');
  const shared = await Promise.all(['#share-frame', '#share-element'].map((text) => page.locator(text).inputValue()));
  const host = await course(baseURL, shared.join('').replace(/<\/?(iframe|script|replica-scope)[^>]*>/g, ''));
  await page.goto(host.url);
  const links = page.getByRole('link', { name: 'Split brain' });
  for (const place of [0, 1]) await expect(links.nth(place).locator('img')).toHaveJSProperty('naturalWidth', 440);
  await links.first().click();
  await expect(page.locator('[data-run-title="Split brain"]')).toBeVisible();
  await host.close();
});

test('a figure is run many times, and an exercise says when it is solved', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="exercise-balance"></replica-scope>');
  await page.goto(host.url);
  await expect.poll(async () => (await heard(page, 'ready')).length).toBe(1);
  await ask(page, 'run', 3);
  await expect.poll(async () => (await heard(page, 'result'))[0]).toMatchObject({ seeds: 3, promises: { read_your_writes: { tested: 3 } } });
  const figure = page.frameLocator('iframe');
  await figure.getByRole('combobox', { name: 'Reads go to' }).selectOption('leader');
  await figure.getByRole('button', { name: 'Check my settings' }).click();
  await expect.poll(async () => (await heard(page, 'result'))[1]).toMatchObject({ seeds: 50, reached: true, settings: { '/reads/policy': 'leader' }, locked: [] });
  await host.close();
});

test('a figure gives its picture, also while it plays', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer"></replica-scope>');
  await page.goto(host.url);
  await expect.poll(async () => (await heard(page, 'ready')).length).toBe(1);
  const picture = () => page.locator('replica-scope').evaluate((element) => new Promise((done) => {
    element.addEventListener('replica-picture', (event) => done(/** @type {CustomEvent} */ (event).detail.svg), { once: true });
    /** @type {any} */ (element).picture();
  }));
  const still = await picture();
  expect(still).toMatch(/^<svg /);
  expect(still).toContain('>Alice<');
  await ask(page, 'seek', 'broken');
  expect(await picture()).not.toBe(still);
  await host.close();
});

test('a figure that nobody sees stands still, and one that plays when it is seen begins then', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer" play="seen" style="display: block; margin-top: 1200px"></replica-scope>');
  await page.goto(host.url);
  // It is near enough to be loaded.
  await expect.poll(async () => (await heard(page, 'ready')).length).toBe(1);
  await expect.poll(() => heard(page, 'cursor')).not.toEqual([]);
  await drawFrames(page, 42);
  expect((await heard(page, 'cursor')).at(-1).at_ms).toBe(0);
  await page.locator('replica-scope').scrollIntoViewIfNeeded();
  await expect.poll(async () => (await heard(page, 'cursor')).at(-1).at_ms).toBeGreaterThan(0);
  await host.close();
});

test('what the page around a figure asks for too early is done later', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  // As reveal.js does when one comes to a slide.
  const host = await course(baseURL, `<iframe src="${baseURL}#double-transfer?view=figure" onload="contentWindow.postMessage('slide:start', '*')"></iframe>`);
  await page.goto(host.url);
  await expect(page.frameLocator('iframe').locator('.play')).toHaveText('Pause');
  await host.close();
});

test('a slide does not start a figure that waits for a click', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const messages = "for (const message of ['slide:start', { replicascope: 1, type: 'theme', theme: 'dark' }]) contentWindow.postMessage(message, '*')";
  const host = await course(baseURL, `<iframe src="${baseURL}#double-transfer?view=figure&play=click" onload="${messages}"></iframe>`);
  await page.goto(host.url);
  await expect(page.frameLocator('iframe').locator('html')).toHaveAttribute('data-theme', 'dark');
  expect(await page.frameLocator('iframe').locator('.play').textContent()).toBe('Play');
  await host.close();
});

test('calls before the figure is ready wait for it, in their order', async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const calls = `const figure = document.createElement('replica-scope');
    figure.setAttribute('story', 'double-transfer');
    figure.set({ '/reads/policy': 'leader' });
    document.body.append(figure);
    figure.seek(100);
    figure.seek(700);`;
  const host = await course(baseURL, `<script>${calls}</script>`);
  await page.goto(host.url);
  const figure = page.frameLocator('iframe');
  await expect(figure.locator('[data-now-us]')).toHaveAttribute('data-now-us', '700000');
  await expect(figure.getByRole('combobox', { name: 'Reads go to' })).toHaveValue('leader');
  await host.close();
});

test('a figure ignores messages that are no JSON, and its own are plain data', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer" seed="9007199254740991"></replica-scope>');
  await page.goto(host.url);
  await expect.poll(() => heard(page, 'ready')).toMatchObject([{ seed: Number.MAX_SAFE_INTEGER }]);
  await page.evaluate(() => {
    const endless = { replicascope: 1, type: 'set', set: {} };
    endless.set = endless;
    for (const message of [undefined, endless]) frames[0].postMessage(message, '*');
  });
  await ask(page, 'run', 2);
  await expect.poll(() => heard(page, 'result')).toMatchObject([{ seeds: 2, reached: null, promises: { read_your_writes: { tested: 2 } } }]);
  expect(await heard(page, 'error')).toEqual([]);
  await host.close();
});

test('a changed attribute adds no step to the Back button', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope story="double-transfer"></replica-scope>');
  await page.goto(host.url);
  await expect.poll(() => heard(page, 'ready')).toHaveLength(1);
  const steps = await page.evaluate(() => history.length);
  const figure = page.frameLocator('iframe');
  await ask(page, 'setAttribute', 'story', 'split-brain');
  await expect.poll(() => heard(page, 'changed')).toMatchObject([{ address: 'split-brain?view=figure' }]);
  await ask(page, 'setAttribute', 'at', '300');
  await expect(figure.locator('[data-now-us]')).toHaveAttribute('data-now-us', '300000');
  await ask(page, 'setAttribute', 'site', `${baseURL}index.html`);
  await expect.poll(() => heard(page, 'ready')).toHaveLength(2);
  expect(await page.evaluate(() => history.length)).toBe(steps);
  await host.close();
});

test('an element says when no figure answers, and its page does not show itself without end', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  // Development servers answer with the page itself if there is no such file.
  const host = await course(baseURL, '<replica-scope site="nowhere/" story="double-transfer"></replica-scope>', {}, { fallback: 'index.html' });
  await page.goto(host.url);
  await expect(page.getByRole('alert')).toContainText(`No figure answers at ${host.url}nowhere/.`);
  expect(await heard(page, 'error')).toMatchObject([{ text: expect.stringContaining('“site”') }]);
  expect(page.frames()).toHaveLength(2);
  await ask(page, 'setAttribute', 'site', baseURL);
  await expect(page.frameLocator('iframe').getByRole('button', { name: 'Play' })).toBeVisible();
  await expect(page.getByRole('alert')).toHaveCount(0);
  await host.close();
});

test('an element shows a corrected file, even if browsers may keep the old one', { tag: '@rare' }, async ({ page, baseURL, complaints }) => {
  complaints.expect(/another host/);
  const host = await course(baseURL, '<replica-scope src="mine.json"></replica-scope>', {}, { maxAge: 3600 });
  for (const title of ['Wrong', 'Right']) {
    const story = { version: 1, title, protocol: { kind: 'single_leader', nodes: 2 }, clients: [{ name: 'Zoë', does: [{ write: { a: 1 } }] }] };
    await writeFile(join(host.folder, 'mine.json'), JSON.stringify(story));
    await page.goto(`${host.url}?${title}`, { waitUntil: 'networkidle' });
    await expect(page.frameLocator('iframe').locator('[data-run-title]')).toHaveAttribute('data-run-title', title);
  }
  await host.close();
});

test('only the page around a figure is listened to', async ({ page }) => {
  await page.goto('./#double-transfer?view=figure&at=500');
  const time = page.locator('[data-now-us]');
  await expect(time).toHaveAttribute('data-now-us', '500000');
  // The page itself is no frame here, and its own scripts are not the page around it.
  await page.evaluate(() => new Promise((heard) => {
    addEventListener('message', () => heard(undefined));
    postMessage({ replicascope: 1, type: 'seek', at: 100 }, '*');
  }));
  expect(await now_us(page)).toBe(500_000);
});
