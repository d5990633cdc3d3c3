// The page in other languages: the shipped catalogues, a teacher's own, and who chooses.
import { expect, test } from '../../fixtures.mjs';
import { drawFrames } from '../../helpers.mjs';
import { ENGLISH_TEXTS, MADE_UP, MARKED, offer } from '../../made-up-language.mjs';
import { LESSONS, look, PUZZLES, START_HERE, STORIES, Student } from '../../students-path.mjs';

/** Words that are English, and not Spanish. Chinese may have only names in Latin letters. */
const ENGLISH = {
  es: /\b(the|is|are|was|has|had|not|of|for|to|from|and|it|its|by|in|at|on|with|done|writes?|reads?|leader|cop(y|ies)|waits?|saw|sees|epoch)\b/i,
  zh: /\b(?!(ms|Alice|Bob|Carol|Nora|Taro|Oslo|Lima|Replicascope|Shift)\b)[A-Za-z][a-z]+\b/,
};
/** The formats and platforms that Share names. */
const IN_SHARE = /JSON Lines|Jepsen|Moodle|Canvas/g;
const PLAY = { es: 'Iniciar', zh: '播放' };
const PLAY_AGAIN = { es: 'Repetir', zh: '重播' };
/** What is the same in every language: a unit, the tag, two products, and the second person in a search for runs. */
const NO_WORDS = /\b(ms|qaa|Replicascope|PostgreSQL|Bob)\b/g;

/**
 * Walks along some screens, and expects that none has a bad text, or one that is wider than its place.
 * @param {import('@playwright/test').Page} page
 * @param {string} site
 * @param {string} tag
 * @param {(text: string) => boolean} isBad
 * @param {(student: Student) => Promise<void>} walk
 */
async function expectFine(page, site, tag, isBad, walk) {
  const [left, wide] = [new Map(), new Map()];
  const see = async (/** @type {string} */ screen) => {
    const seen = await look(page);
    expect(seen.texts.length, screen).toBeGreaterThan(5);
    for (const text of seen.texts.filter(isBad)) left.set(text, screen);
    for (const text of seen.wide) wide.set(text, screen);
  };
  await walk(new Student(page, site, tag, see));
  expect({ left: [...left], wide: [...wide] }).toEqual({ left: [], wide: [] });
}

test.describe('on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 } });

  for (const [tag, english] of Object.entries(ENGLISH)) {
    test(`the playground and “Start here” have no English in ${tag}, and nothing overflows`, { tag: '@rare' }, async ({ page, site }) => {
      await expectFine(page, site.url, tag, (text) => english.test(text.replace(IN_SHARE, '')), async (student) => {
        for (const [place, story] of START_HERE.entries()) await student.story(story, place < 3 ? '&view=figure' : '');
        await student.playground();
        await expect(page.locator('.play')).toHaveText(PLAY_AGAIN[tag]);
      });
    });
  }
});

test.describe('a made-up language on a phone', () => {
  test.use({ viewport: { width: 390, height: 844 }, cold: true });

  const isUnmarked = (/** @type {string} */ text) => /[A-Za-z][a-z]/.test(text.replace(NO_WORDS, ''));
  /** @type {[string, string[], (student: Student) => Promise<void>][]} */
  const WALKS = [
    ['the playground and a story', [], async (student) => {
      await student.playground();
      await student.story('leader-crash-async');
    }],
    ['the panel and the menus', ['@rare'], async (student) => {
      await student.panel('double-transfer');
      await student.menus('double-transfer');
    }],
    ['a puzzle, Practice, the glossary, the gallery and a lesson', [], async (student) => {
      await student.puzzle(PUZZLES[0]);
      for (const chapter of ['lag', 'no-leader']) await student.practice(`chapter=${chapter}`);
      await student.glossary();
      for (const name of ['stories', 'learn', 'learn-lag']) await student.text(name);
    }],
    ['all stories', ['@rare'], async (student) => {
      for (const name of STORIES) await student.story(name);
    }],
    ['all puzzles and chapters', ['@rare'], async (student) => {
      for (const name of PUZZLES) await student.puzzle(name);
      for (const name of LESSONS) await student.practice(`chapter=${name}`);
      for (const name of LESSONS) await student.text(`learn-${name}`);
    }],
  ];
  for (const [what, tag, walk] of WALKS) {
    test(`no text is unmarked and nothing overflows in ${what}`, { tag }, async ({ page, site }) => {
      test.slow();
      await offer(page, test.info().outputPath('site'));
      await expectFine(page, site.url, MADE_UP, isUnmarked, walk);
    });
  }

  test('if a quarter of the texts has no translation, no sentence is mixed', { tag: '@rare' }, async ({ page, site }) => {
    await offer(page, test.info().outputPath('site'), (place) => place % 4 > 0);
    const TITLES = new RegExp(Object.keys(ENGLISH_TEXTS.contexts['story title']).filter((it) => /^[\w ,:]{15,}$/.test(it)).sort((a, b) => b.length - a.length).join('|'), 'g');
    const hasEnglish = (/** @type {string} */ sentence) => sentence.split(/[^\p{L}]+/u).some((word) => /^[a-z]{3,}$/.test(word) && ENGLISH.es.test(word));
    const isMixed = (/** @type {string} */ text) => text.replace(TITLES, '').split(/(?<=[.?!]”?) |\n/).some((it) => MARKED.test(it) && hasEnglish(it));
    await expectFine(page, site.url, MADE_UP, isMixed, async (student) => {
      for (const name of START_HERE) await student.story(name);
      await student.playground();
      await student.puzzle(PUZZLES[5]);
    });
  });
});

test.describe('who chooses', () => {
  test.use({ cold: true });

  test('English loads no catalogue; the bar chooses, and the choice stays', async ({ page }) => {
    await page.goto('./#double-transfer');
    await expect(page.locator('.topbar .story')).toHaveText('The double transfer');
    await drawFrames(page, 5);
    expect(await page.evaluate(() => performance.getEntriesByType('resource').filter(({ name }) => /\/language/.test(name)).length)).toBe(0);
    await page.getByRole('combobox', { name: 'Language' }).focus();
    await page.getByRole('combobox', { name: 'Language' }).selectOption('Español');
    await expect(page.getByRole('combobox', { name: 'Idioma' })).toBeFocused();
    await expect(page.locator('.topbar .story')).toHaveText('La transferencia doble');
    await page.reload();
    const list = page.getByRole('combobox', { name: 'Idioma' });
    await expect(list.locator('optgroup[label^="Traducido por un modelo"] :checked')).toHaveText('Español');
    await list.selectOption('English');
    await expect(page.locator('.topbar .story')).toHaveText('The double transfer');
    await expect(page.locator('.scene').first()).toContainText('waits for nobody');
    await expect(page.locator('html')).toHaveAttribute('lang', 'en');
  });

  test('a lesson has the same choice: its text, its figures and the playground follow it', { tag: ['@narrow'] }, async ({ page, isMobile }) => {
    const list = page.locator('.ways .language');
    await page.goto('./learn-why-copies.html');
    await page.locator('.live').first().scrollIntoViewIfNeeded();
    const figure = page.locator('.live').first().frameLocator('iframe');
    await expect(figure.locator('[data-stage-ready]')).toBeVisible();
    if (isMobile) await page.getByRole('button', { name: 'Menu' }).click();
    // A click on the list does not close the menu.
    await list.dispatchEvent('click');
    await list.selectOption('Español');
    await expect(page.locator('html')).toHaveAttribute('lang', 'es');
    await page.locator('.live').first().scrollIntoViewIfNeeded();
    await expect(figure.locator('html')).toHaveAttribute('lang', 'es');
    if (isMobile) await page.getByRole('button', { name: 'Menú' }).click();
    await page.getByRole('link', { name: 'Laboratorio', exact: true }).click();
    await expect(page.locator('[data-figure] .play')).toHaveText(/Iniciar|Pausa/);
    await expect(page.locator('html')).toHaveAttribute('lang', 'es');
    if (isMobile) await page.getByRole('button', { name: 'Menú' }).click();
    await list.dispatchEvent('click');
    await list.selectOption('中文');
    await page.goBack();
    await expect(list).toHaveValue('zh');
  });

  test.describe('a browser that asks for Spanish', () => {
    test.use({ locale: 'es-MX' });

    test('gets it on the site but not in a figure, unless the story or the address chooses', async ({ page }) => {
      await page.goto('./learn.html');
      await expect(page).toHaveURL(/learn\.es\.html$/);
      for (const [address, play] of [['split-brain', PLAY.es], ['split-brain?view=figure', 'Play'], ['split-brain?set=/language:zh', PLAY.zh]]) {
        await page.goto(`./#${address}`);
        await expect(page.locator('[data-run-title] .play')).toHaveText(play);
      }
      await page.goto('./#practice?chapter=lag&seed=7&version=2&lang=en');
      await expect(page.getByRole('heading', { name: 'Practice' })).toBeVisible();
      await expect(page).toHaveURL(/#practice\?chapter=lag&seed=7&version=2&lang=en$/);
      await expect(page.getByRole('alert')).toHaveCount(0);
    });
  });

  test('what a link has changed is named in its language', async ({ page }) => {
    await page.route('**/languages/de.json', (route) => route.fulfill({ json: { version: 2, texts: { 'Read from the leader': 'Vom Leiter lesen' } } }));
    await page.goto('./#double-transfer?beside=/reads/policy:leader&lang=de');
    await expect(page.locator('.compare')).toContainText('Vom Leiter lesen');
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
