// What can be taken away from the page: pictures, files for other programs, and paper.
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { choose, documentOf, fingerprints, load, open, save, scrub } from '../../helpers.mjs';
import { NATIVE } from '../../../tools/programs.mjs';

/**
 * The file that `replicascope picture` writes.
 * @param {string} name
 * @param {string} words
 */
function drawn(name, words) {
  const file = test.info().outputPath(name);
  execFileSync(NATIVE, ['picture', '-o', file, ...words.split(' ')]);
  return readFile(file);
}

/**
 * Shows a picture alone in a page without any of the site's styles, as large as it says, or by another scale.
 * @param {import('@playwright/test').Page} page
 * @param {Buffer} picture
 * @param {string} type
 */
async function alone(page, picture, type, scale = 1) {
  await page.setContent(`<meta name="viewport" content="width=device-width"><body style="margin: 0"><img style="display: block; zoom: ${scale}" src="data:image/${type};base64,${picture.toString('base64')}">`);
  await page.locator('img').evaluate((/** @type {HTMLImageElement} */ image) => image.decode());
}

/** Shows the diagram in the stage's place. */
async function openDiagram(page) {
  await page.getByRole('button', { name: 'Diagram', exact: true }).click();
  await expect(page.locator('.lanes .scene')).toBeVisible();
}

/**
 * How differently two screenshots show the same: the share of their pixels that differ clearly.
 * @param {import('@playwright/test').Page} page
 * @param {Buffer[]} pictures
 */
function difference(page, pictures) {
  return page.evaluate(async (pictures) => {
    const images = await Promise.all(pictures.map(async (picture) => {
      const image = new Image();
      image.src = `data:image/png;base64,${picture}`;
      await image.decode();
      return image;
    }));
    // A stage may end within a pixel, and that is in one of the screenshots only.
    const [width, height] = [images.map((image) => image.width), images.map((image) => image.height)].map((lengths) => {
      if (Math.max(...lengths) > Math.min(...lengths) + 2) throw new Error(`sizes: ${lengths}`);
      return Math.min(...lengths);
    });
    const [one, other] = images.map((image) => {
      const context = new OffscreenCanvas(width, height).getContext('2d');
      context.drawImage(image, 0, 0);
      return context.getImageData(0, 0, width, height);
    });
    let differs = 0;
    for (let at = 0; at < one.data.length; at += 4) {
      const apart = [0, 1, 2].map((part) => Math.abs(one.data[at + part] - other.data[at + part]));
      if (Math.max(...apart) > 48) differs += 1;
    }
    return differs / (one.width * one.height);
  }, pictures.map((picture) => picture.toString('base64')));
}

test('a saved picture looks like the stage, as SVG and as PNG', async ({ page, context, axe }) => {
  await open(page);
  await scrub(page, 0.02);
  await expect(page.locator('.chips .chip').first()).toBeAttached();
  const stage = await page.locator('.stage').screenshot();
  const { width, height } = await page.locator('.stage').boundingBox();
  const bare = (await save(page, 'Picture of the stage (SVG)')).content.toString();
  const svg = await save(page, 'Picture of the stage (SVG)', true);
  await axe('dialog');
  const png = await save(page, 'Picture of the stage (PNG)', true);
  expect([svg.name, png.name]).toEqual(['the-double-transfer.svg', 'the-double-transfer.png']);
  const text = svg.content.toString();
  expect(text).toContain('>The double transfer<');
  expect(text).not.toMatch(/var\(|class=/);
  // For an exam: only what is drawn, and no empty room around it.
  expect(bare).toContain('>Alice<');
  expect(bare).not.toContain('>The double transfer<');
  const heightOf = (picture) => Number(/ height="([\d.]+)"/.exec(picture)[1]);
  expect(heightOf(bare)).toBeLessThan(height + 32);

  const viewer = await context.newPage();
  await viewer.setViewportSize({ width: Math.ceil(width), height: Math.ceil(height) + 300 });
  const y = Number(/<svg [^>]*y="([\d.]+)"/.exec(text.slice(5))[1]);
  const clip = { x: 0, y, width, height };
  // An SVG only names its typeface. This stands for a computer that has it.
  const font = await readFile(new URL('../../../static/inter.woff2', import.meta.url), 'base64');
  const installed = `<style>@font-face { font-family: Inter; font-weight: 400 700; src: url(data:font/woff2;base64,${font}) } * { text-rendering: geometricPrecision }</style>`;
  await alone(viewer, Buffer.from(text.replace(/<\/svg>\s*$/, `${installed}</svg>`)), 'svg+xml');
  const ofSvg = await viewer.screenshot({ clip });
  expect(await difference(viewer, [stage, ofSvg])).toBeLessThan(0.01);
  await alone(viewer, png.content, 'png', 0.5);
  const ofPng = await viewer.screenshot({ clip });
  expect(await difference(viewer, [ofSvg, ofPng])).toBeLessThan(0.01);
});

test('a PNG from the command looks like the stage of the page', { tag: '@rare' }, async ({ page, context }) => {
  const viewer = await context.newPage();
  // The command enlarges the letters of a stage that is higher than 540 px, and the page does not.
  await page.setViewportSize({ width: 1440, height: 780 });
  for (const [story, at, theme] of [['double-transfer', 'broken', 'light'], ['quorum-no-overlap', 'broken', 'dark'], ['split-brain', '2500', 'light']]) {
    await page.goto(`./#${story}?at=${at}&theme=${theme}`);
    await expect(page.locator('.marks .violation').first()).toBeAttached();
    const stage = page.locator('.stage');
    await expect(stage.locator('.chips .chip').first()).toBeAttached();
    await expect(async () => {
      // A picture has nothing to press.
      const size = await stage.evaluate((stage) => {
        for (const buttons of stage.querySelectorAll('.buttons')) /** @type {SVGElement} */ (buttons).style.display = 'none';
        return `${stage.clientWidth}x${stage.clientHeight}`;
      });
      const shown = await stage.screenshot();
      const apart = async (at) => difference(viewer, [shown, await drawn('a.png', `${story} --at ${at} --theme ${theme} --size ${size} --no-words`)]);
      const [same, other] = [await apart(at), await apart(0)];
      expect(same, story).toBeLessThan(0.01);
      expect(same, story).toBeLessThan(other / 3);
    }).toPass({ timeout: 30_000 });
  }
});

test('the moving picture is that of the command, and its code loads only when it is asked for', { tag: '@rare' }, async ({ page, context }) => {
  await open(page);
  const loaded = () => page.evaluate(() => performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/picture.js')));
  await choose(page, 'Share');
  await expect(page.getByRole('dialog')).toBeVisible();
  expect(await loaded()).toBe(false);
  const { name, content } = await save(page, 'Moving picture of the stage (GIF)', true);
  expect([name, await loaded(), content.length < 1e6]).toEqual(['the-double-transfer.gif', true, true]);

  const [ours, its] = await Promise.all([content, await drawn('a.gif', 'double-transfer')].map((gif) => page.evaluate(async (gif) => {
    const decoder = new ImageDecoder({ type: 'image/gif', data: Uint8Array.from(atob(gif), (byte) => byte.charCodeAt(0)) });
    await decoder.tracks.ready;
    await decoder.completed;
    let [length_us, canvas] = [0, undefined];
    for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack.frameCount; frameIndex += 1) {
      const { image } = await decoder.decode({ frameIndex });
      canvas ??= new OffscreenCanvas(image.displayWidth, image.displayHeight);
      canvas.getContext('2d').drawImage(image, 0, 0);
      length_us += image.duration;
      image.close();
    }
    return { length_us, last: [...new Uint8Array(await (await canvas.convertToBlob()).arrayBuffer())] };
  }, gif.toString('base64'))));
  expect(Math.abs(ours.length_us - its.length_us)).toBeLessThan(100_000);
  const viewer = await context.newPage();
  expect(await difference(viewer, [ours, its].map(({ last }) => Buffer.from(last)))).toBeLessThan(0.01);
});

test('two runs, and the diagram, are pictures too', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#leader-crash-async?beside=/protocol/ack:(mode:quorum)&at=1000');
  await expect(page.locator('.compare [data-stage-ready]')).toHaveCount(2);
  const both = (await save(page, 'Picture of the stage (SVG)', true)).content.toString();
  const bare = (await save(page, 'Picture of the stage (SVG)')).content.toString();
  for (const name of await page.locator('.side option:checked').allTextContents()) for (const svg of [both, bare]) expect(svg).toContain(name);
  const gif = (await save(page, 'Moving picture of the stage (GIF)')).content;
  expect(gif.readUInt16LE(6), 'the width of two runs').toBe(1120);
  await page.getByLabel('Colours').selectOption('Always dark');
  const dark = (await save(page, 'Picture of the stage (SVG)')).content.toString();
  await page.keyboard.press('Escape');
  await page.goto('./#leader-crash-async?at=1000&theme=dark');
  await openDiagram(page);
  const diagram = (await save(page, 'Space-time diagram (SVG)')).content.toString();
  // Dark only because the dialog or the address says so.
  expect([both, dark, diagram].map((svg) => /<rect[^>]* fill="([^"]+)"/.exec(svg)[1])).toEqual(['rgb(255, 255, 255)', 'rgb(15, 18, 23)', 'rgb(15, 18, 23)']);
});

test('a picture is well-formed, whatever characters the names have', { tag: '@rare' }, async ({ page }) => {
  const name = 'A\u001b\uffff<&]]>';
  const story = { version: 1, title: name, protocol: { kind: 'single_leader' }, clients: [{ name, does: [{ write: { [name]: 1 } }] }] };
  await page.goto('./#double-transfer');
  await load(page, story);
  await expect(page.locator('.stage')).toContainText('<&');
  for (const picture of ['Picture of the stage (SVG)', 'Space-time diagram (SVG)']) {
    if (picture.includes('diagram')) await openDiagram(page);
    const { content } = await save(page, picture, true);
    expect(content.toString()).toContain('A\\u{1b}\\u{ffff}&lt;&amp;');
    // A browser decodes no picture that is not well-formed.
    const viewer = await page.context().newPage();
    await alone(viewer, content, 'svg+xml');
    await viewer.close();
    await page.getByRole('button', { name: 'Close' }).click();
  }
});

test('a picture for an exam does not show what went wrong', async ({ page }) => {
  const red = /"rgb\(193, 35, 24\)"/;
  // A message to a dead replica ends in a red cross, which is a fact and stays. Only harm has a red ground.
  const harm = /"rgb\(254, 240, 238\)"/;
  for (const { address, picture, answer } of [
    { address: 'double-transfer?at=broken', picture: 'Picture of the stage (SVG)', answer: red },
    { address: 'double-transfer?at=3000&show=diagram', picture: 'Space-time diagram (SVG)', answer: red },
    { address: 'leader-crash-async?at=broken', picture: 'Picture of the stage (SVG)', answer: harm },
  ]) {
    await page.goto(`./#${address}`);
    await expect(page.locator(picture.includes('diagram') ? '.lanes .bracket' : '.lamp.lit').first()).toBeAttached();
    const marked = (await save(page, picture)).content.toString();
    const choice = page.getByLabel('For an exam');
    const wires = await page.locator('.stage .wire').count();
    await choice.check();
    await expect(page.locator('.stage > .scene :is(.bad, .hatch), .op-broken')).toHaveCount(0);
    await expect(page.locator('.stage .wire')).toHaveCount(wires);
    const exam = (await save(page, picture)).content.toString();
    expect([marked, exam].map((svg) => answer.test(svg)), address).toEqual([true, false]);
    await page.getByRole('button', { name: 'Close' }).click();
  }
  await expect(page.locator('.stage .hatch').first()).toBeAttached();
});

test('of live traffic, Share previews a figure, saves the picture with its cards, and has the run that the command makes of its URL', async ({ page }) => {
  await page.goto('./#playground?v=4&whatif=live&mode=semi-sync&lag=500&fault=follower-down@11000&seed=9&at=15000');
  await expect(page.locator('.cards[aria-busy]')).toHaveAttribute('aria-busy', 'false');
  const { content: picture } = await save(page, 'Picture of the stage (SVG)');
  expect(picture.toString()).toMatch(/Semi-sync · N = 3 · W = 2 · R = 1 · Lag 500 ms · A copy is down.*Consistent prefix/s);
  const { content: trace } = await save(page, 'All records: JSON Lines');
  const native = execFileSync(NATIVE, ['run', await page.locator('#share-link').inputValue(), '--json'], { encoding: 'utf8' });
  expect(JSON.parse(native).fingerprint).toBe(JSON.parse(trace.toString().split('\n')[0]).fingerprint);

  await page.getByText('Choose what the figure shows').click();
  for (const name of ['Mode', 'Monotonic reads']) await page.getByRole('checkbox', { name, exact: true }).uncheck();
  await expect(page.locator('#share-element')).toHaveValue(/ knobs="n,w,r,lag,whatif" lanes="read-your-writes,consistent-prefix" /);
  const preview = page.frameLocator('iframe[title="Preview of the figure"]');
  await expect(preview.locator('.promise-card')).toHaveCount(2);
  await expect(preview.locator('.mode-table')).toHaveCount(0);
});

test('a story is saved as a file that the page opens again', async ({ page }) => {
  await page.goto('./#double-transfer?set=/reads/policy:leader');
  await expect(page.locator('input[name=reads]:checked')).toHaveValue('leader');
  const { name, content } = await save(page, 'The story, to open again (JSON)');
  expect(name).toBe('the-double-transfer.json');
  expect(JSON.parse(content.toString())).toMatchObject({ title: 'The double transfer', reads: { policy: 'leader' } });
});

test('the whole run is saved in each format for other programs', async ({ page }) => {
  await open(page);
  const document = await documentOf(page);
  const [fingerprint] = await fingerprints(page, document, [document.seed]);
  for (const [file, name, start] of [
    ['All records: JSON Lines', 'the-double-transfer.jsonl', `{"replicascope":"trace","version":1,"title":"The double transfer","seed":${document.seed},"fingerprint":"${fingerprint}"}`],
    ['All records: table (CSV)', 'the-double-transfer.csv', 'number,ms,cause,kind,'],
    ['What clients saw: JSON Lines', 'the-double-transfer.jsonl', '{"version_order":'],
    ['What clients saw: Jepsen (EDN)', 'the-double-transfer.edn', '{:type :invoke, :f :write,'],
    ['Log for ShiViz', 'the-double-transfer.log', '^(?<host>'],
  ]) {
    const saved = await save(page, file);
    expect(saved.name).toBe(name);
    expect(saved.content.toString().slice(0, start.length)).toBe(start);
  }
});

for (const [what, view] of [['the page', 'page'], ['a figure', 'figure']]) {
  test(`${what} is one page of paper, with nothing to press and in light colours`, { tag: view === 'page' ? [] : '@rare' }, async ({ page }) => {
    await page.goto(`./#double-transfer?at=broken&theme=dark&view=${view}`);
    await expect(page.locator('.promise.broken').first()).toBeAttached();
    for (const paper of [{ format: 'A4' }, { format: 'Letter', landscape: true }]) {
      const pdf = (await page.pdf(paper)).toString('latin1');
      expect(pdf.match(/\/Type\s*\/Page\b/g), JSON.stringify(paper)).toHaveLength(1);
    }
    await page.emulateMedia({ media: 'print' });
    for (const seen of ['.caption h2', '.stage .node', '.promise.broken']) await expect(page.locator(seen).first()).toBeVisible();
    for (const gone of ['.play', '.toolbar', '.topbar', '.scrub']) await expect(page.locator(gone)).not.toBeVisible();
    const title = await page.locator('main').evaluate((main) => getComputedStyle(main, '::before').content);
    expect(title).toBe('"The double transfer"');
    await expect(page.locator('body')).toHaveCSS('color', 'rgb(27, 32, 41)');
  });
}

test('beside the results of many runs, the saved story does what these runs did', { tag: '@rare' }, async ({ page }) => {
  const story = 'The story, to open again (JSON)';
  const script = async () => JSON.parse((await save(page, story)).content.toString()).script ?? [];
  await page.goto('./#everyone-reads-and-writes?often=');
  const crash = page.getByRole('radio', { name: 'The leader crashes' });
  await crash.check();
  const [last] = (await script()).slice(-1);
  expect(last.crash).toBe('leader');
  await page.keyboard.press('Escape');
  await page.getByRole('radio', { name: 'Nothing fails' }).check();
  expect((await script()).filter((entry) => entry.crash)).toEqual([]);
});

test('a page shares itself, in the language on the screen', async ({ page }) => {
  await open(page);
  await page.getByRole('combobox', { name: 'Language' }).selectOption('es');
  for (const place of ['practice?chapter=done&seed=51505&version=3', 'glossary']) {
    await page.evaluate((place) => location.assign(`#${place}`), place);
    await expect(page.locator(`#${place.split('?')[0]}`)).toBeVisible();
    await page.locator('.ways .share-it').click();
    await expect(page.locator('#share-link')).toHaveValue(new RegExp(`#${place.replace('?', '.')}[?&]lang=es$`));
    await page.keyboard.press('Escape');
  }
});
