// The page in other languages: the shipped catalogues, a teacher's own, and who chooses.
import { problems, STORIES } from '../../catalogue.mjs';
import { expect, test } from '../../fixtures.mjs';
import { drawFrames, now_us } from '../../helpers.mjs';

/** Words that are English, and not Spanish. Chinese may have only names in Latin letters. */
const ENGLISH = {
  es: /\b(the|is|are|was|has|had|not|of|for|to|from|and|it|its|by|in|at|on|with|done|writes?|reads?|leader|cop(y|ies)|waits?|saw|sees|epoch)\b/i,
  zh: /\b(?!(ms|Alice|Bob|Carol|Nora|Taro|Oslo|Lima|Replicascope|Shift)\b)[A-Za-z][a-z]+\b/,
};
const PLAY = { es: 'Iniciar', zh: '播放' };

/**
 * All that is shown or spoken, and what is wider than its place.
 * @param {import('@playwright/test').Page} page
 */
const look = (page) =>
  page.evaluate(() => {
    const all = [...document.querySelectorAll('#app *')].filter((each) => !each.closest('#term-card, [translate=no]'));
    const own = (/** @type {Element} */ each) => [...each.childNodes].filter((node) => node instanceof Text).map((node) => node.data);
    const texts = all.flatMap((each) => [...own(each), ...['aria-label', 'aria-valuetext', 'title'].map((name) => each.getAttribute(name) ?? '')]);
    // The diagram and the row of lamps are moved sideways.
    const seen = all.filter((each) => own(each).join('').trim() && each.checkVisibility() && !each.closest('.unseen, .diagram, .lamps'));
    const wide = seen.filter((each) => {
      const { left, right, width } = each.getBoundingClientRect();
      const isCut = each.matches('button') && each.scrollWidth > each.clientWidth + 1;
      return width > 1 && (left < -1 || right > innerWidth + 1 || isCut);
    });
    const scrolls = document.documentElement.scrollWidth > innerWidth ? ['the page'] : [];
    return { texts, wide: [...scrolls, ...wide.map((each) => each.textContent)] };
  });

test('no text of a catalogue is missing or unused', () => expect(problems()).toEqual([]));

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 } });

  for (const [tag, english] of Object.entries(ENGLISH)) {
    test(`the playground and “Start here” have no English in ${tag}, and nothing overflows`, { tag: tag === 'es' ? [] : '@rare' }, async ({ page }) => {
      const [left, wide] = [new Set(), new Set()];
      const check = async () => {
        await now_us(page);
        const seen = await look(page);
        for (const text of seen.texts) if (english.test(text)) left.add(text);
        for (const text of seen.wide) wide.add(text);
      };
      const open = async (/** @type {string} */ address) => {
        const shown = await page.evaluate(() => document.querySelector('[data-run-title]')?.getAttribute('data-run-title'));
        // A figure gets its style sheet only when the page loads.
        await page.goto(`./${address.includes('view=figure') ? 'index.html' : ''}#${address}`);
        await expect(page.locator('[data-run-title]')).not.toHaveAttribute('data-run-title', shown ?? '');
        await expect(page.locator('html')).toHaveAttribute('lang', tag);
        await expect(page.locator('.strip')).toBeAttached();
      };
      const scrub = async (/** @type {number[]} */ shares) => {
        const scrubber = page.locator('.transport input[type=range]').first();
        for (const share of shares) {
          await scrubber.fill(String(Math.round(Number(await scrubber.getAttribute('max')) * share)));
          await check();
        }
      };
      for (const [place, story] of STORIES.entries()) {
        await open(`${story}?lang=${tag}&at=broken${place < 3 ? '&view=figure' : ''}`);
        await expect(page.locator('.play')).not.toHaveText(/Play|Go on|Next/);
        if (place === 0) await expect(page.locator('.offer .best')).toBeVisible();
        await check();
        await scrub([0, 0.35, 0.7, 1]);
      }
      await open(`playground?lang=${tag}`);
      await expect(page.locator('.play')).toHaveText(PLAY[tag]);
      const modes = page.locator('.toolbar input[type=radio]');
      await expect(modes).toHaveCount(6);
      for (const mode of await modes.all()) {
        await mode.check({ force: true });
        await scrub([0.3]);
      }
      expect({ left: [...left], wide: [...wide] }).toEqual({ left: [], wide: [] });
    });
  }
});

test.describe('who chooses', () => {
  test.use({ cold: true });

  test('English loads no catalogue; the bar chooses, and the choice stays', async ({ page }) => {
    await page.goto('./#double-transfer');
    await expect(page.locator('.topbar .story')).toHaveText('The double transfer');
    await drawFrames(page, 5);
    expect(await page.evaluate(() => performance.getEntriesByType('resource').filter(({ name }) => /\/language/.test(name)).length)).toBe(0);
    await page.getByRole('combobox', { name: 'Language' }).selectOption('Español');
    await expect(page.locator('.topbar .story')).toHaveText('La transferencia doble');
    await page.reload();
    const list = page.getByRole('combobox', { name: 'Idioma' });
    await expect(list.locator('optgroup[label^="Traducido por un modelo"] :checked')).toHaveText('Español');
    await list.selectOption('English');
    await expect(page.locator('.topbar .story')).toHaveText('The double transfer');
    await expect(page.locator('.scene').first()).toContainText('waits for nobody');
    await expect(page.locator('html')).toHaveAttribute('lang', 'en');
  });

  test('a lesson has the same choice: its figures and the playground follow it', { tag: ['@desk', '@phone'] }, async ({ page, isMobile }) => {
    const list = page.locator('.ways .language');
    await page.goto('./learn-why-copies.html');
    await page.locator('.live').first().scrollIntoViewIfNeeded();
    const figure = page.locator('.live').first().frameLocator('iframe');
    await expect(figure.locator('[data-stage-ready]')).toBeVisible();
    if (isMobile) await page.getByRole('button', { name: 'Menu' }).click();
    // A click on the list does not close the menu.
    await list.dispatchEvent('click');
    await list.selectOption('Español');
    await expect(figure.locator('html')).toHaveAttribute('lang', 'es');
    await expect(page.locator('html')).toHaveAttribute('lang', 'en');
    await page.getByRole('link', { name: 'Playground', exact: true }).click();
    await expect(page.locator('html')).toHaveAttribute('lang', 'es');
    if (isMobile) await page.getByRole('button', { name: 'Menú' }).click();
    await list.dispatchEvent('click');
    await list.selectOption('中文');
    await page.goBack();
    await expect(list).toHaveValue('zh');
  });

  test('a story chooses, unless the address does; its own words keep their language', { tag: '@rare' }, async ({ page }) => {
    const story = { version: 1, language: 'zh', title: '余额', story: '她付了款。然后查看。', protocol: { kind: 'single_leader', nodes: 2 }, clients: [{ name: '小王', does: [{ write: { x: 1 } }] }] };
    await page.route('**/own.json', (route) => route.fulfill({ json: story }));
    await page.goto('./#?src=own.json');
    await expect(page.locator('.play')).toHaveText(PLAY.zh);
    await expect(page.locator('.caption h2')).toHaveText('她付了款。');
    await page.goto('./#?src=own.json&lang=en');
    await expect(page.locator('.play')).toHaveText('Play');
    await expect(page.locator('.caption h2')).toHaveAttribute('lang', 'zh');
  });

  test('a teacher’s catalogue stays text and may lack texts; a bad one gets one error', async ({ page }) => {
    await page.route('**/languages/de.json', (route) => route.fulfill({ json: { version: 1, texts: { Play: '<b>Los</b>' } } }));
    await page.route('**/languages/fr.json', (route) => route.fulfill({ json: { version: 1, texts: { 'Try: {1}': 'Essaie {2}' } } }));
    await page.goto('./#double-transfer?lang=de');
    await expect(page.locator('.play')).toHaveText('<b>Los</b>');
    await expect(page.getByRole('combobox', { name: 'Language' })).toHaveValue('de');
    await expect(page.locator('.topbar .story')).toHaveText('The double transfer');
    await page.goto('./#double-transfer?lang=fr');
    await expect(page.getByRole('alert')).toHaveText(/languages\/fr\.json can’t be used: the translation of “Try: \{1\}” has the placeholder \{2\}/);
    await expect(page.locator('.play')).toHaveText('Play');
  });

  test('a catalogue is read from its bytes, so another encoding is understood or named', { tag: '@rare' }, async ({ page }) => {
    const text = '{ "version": 1, "texts": { "Play": "Vorwärts" } }';
    await page.route('**/languages/de.json', (route) => route.fulfill({ body: Buffer.from(`\ufeff${text}`, 'utf16le') }));
    await page.route('**/languages/fr.json', (route) => route.fulfill({ body: Buffer.from(text, 'latin1') }));
    await page.goto('./#double-transfer?lang=de');
    await expect(page.locator('.play')).toHaveText('Vorwärts');
    await page.goto('./#double-transfer?lang=fr');
    await expect(page.getByRole('alert')).toHaveText(/languages\/fr\.json can’t be used: line 1: not UTF-8/);
  });

  test('a language that the site does not have gets one error', { tag: '@rare' }, async ({ page, complaints }) => {
    complaints.expect(/404/);
    await page.goto('./#double-transfer?lang=pt-BR');
    await expect(page.getByRole('alert')).toHaveText(/stays English, because languages\/pt\.json did not load/);
    await expect(page.locator('.play')).toHaveText('Play');
  });
});
