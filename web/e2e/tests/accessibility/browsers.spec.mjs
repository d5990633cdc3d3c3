// Differences between browsers: older ones, small windows, Windows' high contrast, slow machines.
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, open, openEditor, storyTitle, turnTo, unfoldAll } from '../../helpers.mjs';

/** Rewrites every style sheet before the page gets it. */
async function restyle(page, change) {
  await page.route('**/*.css', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: change(await response.text()) });
  });
}

const colour = (page, selector, property) => page.locator(selector).first().evaluate((element, property) => getComputedStyle(element)[property], property);

test.describe('the top of the page names what runs', () => {
  const runs = (page, title) => expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', title);

  test('the story, after each step back', { tag: '@rare' }, async ({ page }) => {
    await page.goto('./');
    await runs(page, 'Playground');
    await expect(storyTitle(page)).toHaveCount(0);
    await turnTo(page, 'leader-crash-async');
    await runs(page, 'The leader crashes: async');
    await turnTo(page, 'split-brain');
    await expect(page.locator('[data-run-title]')).not.toHaveAttribute('data-run-title', 'The leader crashes: async');

    await page.goBack();
    await runs(page, 'The leader crashes: async');
    await expect(storyTitle(page)).toHaveText('The leader crashes: async');
    await page.goBack();
    await runs(page, 'Playground');
    await expect(storyTitle(page)).toHaveCount(0);
  });
});

test('a browser without light-dark() has the plain colours of the light theme', { tag: '@rare' }, async ({ page, axe }) => {
  await restyle(page, (css) => css.replaceAll('light-dark(', 'not-known('));
  await open(page);
  expect(await colour(page, 'body', 'color')).toBe('rgb(27, 32, 41)');
  expect(await colour(page, '.topbar', 'backgroundColor')).toBe('rgb(255, 255, 255)');
  const black = await page.locator('.scene .body:visible').evaluateAll((all) => all.filter((each) => getComputedStyle(each).fill === 'rgb(0, 0, 0)').length);
  expect(black, 'black shapes').toBe(0);
  await axe();
});

test('those plain colours are the light ones of the two themes', async () => {
  const css = await readFile(new URL('../../../styles/tokens.css', import.meta.url), 'utf8');
  const [both, plain] = css.split('@supports not');
  const tokens = (text) => Object.fromEntries([...text.matchAll(/(--[\w-]+): ([^;]+);/g)].map(([, name, value]) => [name, value]));
  const [ofRoot] = both.split('\n}');
  const light = Object.entries(tokens(ofRoot))
    .filter(([, value]) => value.includes('light-dark('))
    .map(([name, value]) => [name, value.replace(/light-dark\(([^,]+),[^)]+\)/g, '$1')]);
  expect(light.length).toBeGreaterThan(25);
  expect(tokens(plain)).toEqual(Object.fromEntries(light));
});

test('a browser without popovers shows no card that nobody asked for', { tag: '@rare' }, async ({ page }) => {
  // Such a browser would show the card like any other part of the page.
  await restyle(page, (css) => `@layer{[popover]{display:block}}${css.replaceAll(':popover-open', ':not-known')}`);
  await page.goto('./#double-transfer?at=broken');
  await page.locator('.caption .term').first().waitFor();
  await expect(page.locator('.term-card')).toBeAttached();
  await expect(page.locator('.term-card')).toBeHidden();
});

test('a browser that is too old is told so', async ({ page, complaints, axe }) => {
  complaints.expect(/WebAssembly is too old/);
  await page.addInitScript(() => { WebAssembly.validate = () => false; });
  await page.goto('./');
  await expect(page.getByRole('alert')).toContainText('This browser is too old for Replicascope.');
  await expect(page.getByRole('alert')).toContainText('Update it');
  await axe();
});

test('the card of a word can be closed by a tap on its button', { tag: '@phone' }, async ({ page }) => {
  await page.goto('./#double-transfer?at=broken');
  await page.locator('.caption .term').first().click();
  const card = page.getByRole('dialog');
  await card.getByRole('button', { name: 'Close' }).click();
  await expect(card).toHaveCount(0);
});

test('high contrast shows what is chosen, and where a slider runs', { tag: '@rare' }, async ({ page }) => {
  await page.emulateMedia({ forcedColors: 'active' });
  await open(page);
  const chosen = await colour(page, '.modes :checked + span', 'backgroundColor');
  expect(chosen).not.toBe(await colour(page, '.modes :not(:checked) + span', 'backgroundColor'));

  // The slider's line is visible to the right of its handle.
  const slider = page.getByRole('slider', { name: 'Moment of the run' });
  const picture = (await slider.screenshot()).toString('base64');
  const colours = await page.evaluate(async (base64) => {
    const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
    const image = await createImageBitmap(new Blob([bytes], { type: 'image/png' }));
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
    context.drawImage(image, 0, 0);
    const column = context.getImageData(Math.round(image.width * 0.6), 0, 1, image.height).data;
    return new Set(Array.from({ length: image.height }, (_, y) => column.slice(4 * y, 4 * y + 3).join())).size;
  }, picture);
  expect(colours, 'colours in a column of the slider').toBeGreaterThan(1);
});

test.describe('on a phone', () => {
  for (const width of [360, 320]) {
    test(`the player of two runs fits into ${width} pixels`, { tag: width === 320 ? '@phone' : ['@rare', '@phone'] }, async ({ page }) => {
      await page.setViewportSize({ width, height: 640 });
      await page.goto('./#leader-crash-async');
      await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', /leader crashes/);
      await choose(page, 'Side by side');
      await page.getByRole('button', { name: /^Semi-sync/ }).click();
      await expect(page.locator('[data-stage-ready]')).toHaveCount(2);
      const outside = await page.locator('.compare .player').evaluate((player) => {
        const edge = player.getBoundingClientRect().right;
        return [...player.querySelectorAll('button, input, output, .time')]
          .filter((each) => each.getClientRects().length && each.getBoundingClientRect().right > edge)
          .map((each) => each.outerHTML.slice(0, 80));
      });
      expect(outside, 'what is cut off').toEqual([]);
    });
  }

  test('no field is so small that an iPhone zooms in on it', { tag: '@phone' }, async ({ page }) => {
    await open(page);
    await unfoldAll(page);
    const small = () => page.locator('select, textarea, input:is([type=text], [type=search], [type=number], :not([type]))').evaluateAll((all) => all
      .filter((each) => each.getClientRects().length && parseFloat(getComputedStyle(each).fontSize) < 16)
      .map((each) => each.outerHTML.slice(0, 80)));
    expect(await small()).toEqual([]);
    await page.locator('[data-place=c0] .hit').click();
    await expect(page.getByRole('dialog')).toBeVisible();
    expect(await small()).toEqual([]);
    await page.keyboard.press('Escape');
    await openEditor(page);
    await expect(page.getByRole('textbox', { name: 'Scenario' })).toHaveCSS('font-size', '16px');
    expect(await small()).toEqual([]);
  });
});

test('a menu’s name and its button to close it are in sight at four times the size', { tag: '@rare' }, async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 256 });
  await open(page);
  await page.locator('[data-place=c0] .hit').click();
  const menu = page.getByRole('dialog');
  await menu.locator('input, select, button').last().focus();
  for (const part of [menu.getByRole('heading').first(), menu.getByRole('button', { name: 'Close' })]) {
    const isInSight = await part.evaluate((element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      const corners = [[left + 4, top + 4], [right - 4, top + 4], [left + 4, bottom - 4], [right - 4, bottom - 4]];
      return corners.every(([x, y]) => element.contains(document.elementFromPoint(x, y)));
    });
    expect(isInSight).toBe(true);
  }
});

test('whoever listens hears the story, and then what happens in it', { tag: '@rare' }, async ({ page }) => {
  await page.addInitScript(() => {
    globalThis.told = [];
    new MutationObserver(() => {
      const text = [...document.querySelectorAll('[role=status][aria-live=polite]')].at(-1)?.textContent;
      if (text && text !== globalThis.told.at(-1)) globalThis.told.push(text);
    }).observe(document, { childList: true, subtree: true, characterData: true });
  });
  await open(page);
  await page.locator('.play').click();
  await expect(page.locator('.play')).toHaveText('Go on');
  await expect.poll(() => page.evaluate(() => globalThis.told.at(-1))).toContain('Paused.');
  // If the story loads after the program, its arrival is announced too.
  const told = (await page.evaluate(() => globalThis.told)).filter((each) => !each.endsWith('the story as it was.'));
  expect(told[0]).toMatch(/^Alice puts \$100 into her account\. She pays \$60 from it, and then checks\./);
  expect(told.filter((each) => each.includes('She pays $60')), 'the story is said once').toHaveLength(1);
  expect(told.at(-1)).toMatch(/^Her payment is missing\..* Paused\. Alice’s own write was missing/);
});

test('on a slow machine the broken promises ahead are marked all the same', async ({ page }) => {
  // Each call of `performance.now` seems to take long.
  await page.addInitScript(() => {
    const now = performance.now.bind(performance);
    let late_ms = 0;
    performance.now = () => {
      late_ms += 8;
      return now() + late_ms;
    };
  });
  await open(page);
  await expect(page.locator('.marks .violation').first()).toBeAttached();
});

test.describe('on a first visit', () => {
  test.use({ cold: true });

  test('on a low window the page does not scroll away from a reader', async ({ page }) => {
    // The playground plays on by itself when its code comes. Here, the reader has scrolled down by then.
    let deliver;
    const delivery = new Promise((resolve) => { deliver = resolve; });
    await page.route('**/*_bg.wasm', (route) => delivery.then(() => route.continue()));
    await page.setViewportSize({ width: 480, height: 320 });
    await page.goto('./', { waitUntil: 'domcontentloaded' });
    await page.getByRole('radio', { name: 'Multi-leader' }).scrollIntoViewIfNeeded();
    const before = await page.evaluate(() => scrollY);
    expect(before).toBeGreaterThan(250);
    deliver();
    await expect(page.locator('button.promise-card.lit')).toBeAttached();
    await drawFrames(page);
    // What stands above may have grown.
    expect(await page.evaluate(() => scrollY)).toBeGreaterThanOrEqual(before);
  });
});

test('the title of the page says which story or page is open', async ({ page }) => {
  await page.goto('./#split-brain');
  await expect(page).toHaveTitle(/^Split brain · Replicascope/);
  await page.goto('./#glossary');
  await expect(page).toHaveTitle(/^What the words mean · Replicascope/);
});

test('the fix that a broken promise offers leaves the focus on the player', async ({ page }) => {
  await page.goto('./');
  await page.getByRole('button', { name: /^Try: / }).press('Enter');
  await expect(page.locator('.transport .play')).toBeFocused();
});

test('at 400 % zoom, a menu does not hide the button that has the focus', async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 180 });
  await page.goto('./#double-transfer?at=broken');
  await expect(page.locator('.lamp.lit')).toBeAttached();
  await page.locator('[data-place=n2] .hit').press('Enter');
  const crash = page.getByRole('button', { name: 'Crash it' });
  await crash.focus();
  await expect(crash).toBeInViewport({ ratio: 1 });
  const [head, button] = [await page.locator('.menu h3').boundingBox(), await crash.boundingBox()];
  expect(button.y).toBeGreaterThanOrEqual(head.y + head.height);
});

test('with the system’s own colours, pictures follow the system and not the chosen theme', { tag: '@rare' }, async ({ page }) => {
  await page.emulateMedia({ forcedColors: 'active', colorScheme: 'light' });
  await page.goto('./#double-transfer?at=broken&theme=dark');
  await expect(page.locator('.stage .node text', { hasText: /^Follower 1$/ }).first()).toHaveCSS('fill', 'rgb(27, 32, 41)');
  await page.getByRole('button', { name: 'Menu' }).click();
  await expect(page.getByRole('button', { name: 'Help' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Dark' })).toBeHidden();
});
