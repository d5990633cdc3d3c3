// The gallery of stories, and the pictures on the start page of the lessons.
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { choose, now_us, scrub, storyTitle, tabTo } from '../../helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const INDEX = JSON.parse(await readFile(new URL('../../../stories/index.json', import.meta.url), 'utf8'));
const ENTRIES = INDEX.chapters.flatMap((chapter) => chapter.stories);
const HISTORIES = INDEX.chapters.find(({ folder }) => folder === 'histories').stories;
const titleOf = (/** @type {string} */ file) => ENTRIES.find((entry) => entry.file === file).title;

/** @param {Page} page */
const links = (page) => page.getByRole('listitem').getByRole('link');

/** @param {Page} page */
const cardOf = (page, /** @type {string} */ file) => page.locator(`li:has(> a[href$="#${file}?play"])`);

/**
 * Terms from the index of a textbook, as people type them. Each has the first story and the first entry of the glossary that it
 * must find. A term that no story shows must find no story.
 * @type {[query: string, story: string | null, entry: string | null][]}
 */
const TERMS = [
  ['CAP', 'cut-ocean', 'CAP theorem'],
  ['Raft', 'leader-crash-quorum', 'Raft'],
  ['primary-backup', 'double-transfer', 'single-leader replication'],
  ['Split-Brains', 'split-brain', 'split brain'],
  ['Kafka', 'in-sync-set-of-one', 'acknowledgement mode'],
  ['LWW', 'two-titles', 'last write wins'],
  ['version vectors', 'ask-the-user', 'version vector'],
  ['synchronous replication', 'sync-one-dead-follower', 'synchronous'],
  ['semisynchronous', 'semi-sync-falls-back', 'semi-synchronous'],
  ['statement-based replication', 'statement-diverges', 'statement-based replication'],
  ['write ahead log', 'other-storage-version', 'write-ahead log'],
  ['catch-up recovery', 'snapshot-after-trim', 'catch-up recovery'],
  ['fail over', 'leader-crash-async', 'failover'],
  ['read-after-write consistency', 'leader-after-write', 'read-after-write consistency'],
  ['read-your-writes', 'double-transfer', 'read your writes'],
  ['monotonic reads', 'vanishing-comment', 'monotonic reads'],
  ['consistent prefix reads', 'answer-before-question', null],
  ['eventual consistency', 'double-transfer', 'eventual consistency'],
  ['linearisability', 'deposed-leader-local-read', 'linearizable'],
  ['multi-master', 'two-titles', 'multi-leader replication'],
  ['conflict avoidance', 'home-region', null],
  ['CRDTs', 'the-cart-merges', 'merge'],
  ['W+R>N', 'quorum-overlap', 'R'],
  ['sloppy quorums', 'dynamo-stale-read', 'sloppy quorum'],
  ['hinted hand-off', 'hinted-handoff', 'hinted handoff'],
  ['read repair', 'read-repair-background', 'read repair'],
  ['anti entropy', 'anti-entropy', 'anti-entropy'],
  ['tombstones', 'deleted-and-back', 'tombstone'],
  ['happens-before', 'the-answer-overtakes', 'happens-before'],
  ['chain replication', 'chain', 'chain replication'],
  ['DDIA figure 6-4', 'time-goes-backwards', null],
  ['puzzles', 'puzzle-own-write', null],
  ['two-orders', 'history=two-orders', null],
  ['Merkle trees', null, 'Merkle tree'],
  ['2PC', null, 'two-phase commit'],
  ['write skew', null, 'serializability'],
];

test('the terms of a textbook find their story, their entry in the glossary, or both', { tag: '@firefox' }, async ({ page }) => {
  await page.goto('./stories.html');
  const found = [];
  for (const [query] of TERMS) {
    await page.getByRole('searchbox').fill(query);
    found.push([query, ...await page.evaluate(() => [
      document.querySelector('li a')?.getAttribute('href').split(/[#?]/)[1] ?? null,
      document.querySelector('dt')?.textContent ?? null,
    ])]);
  }
  expect(found).toEqual(TERMS);
});

test('the search says why it has found a story, and when it has only come close', async ({ page }) => {
  await page.goto('./stories.html?q=kafka');
  await expect(cardOf(page, 'leader-crash-async')).toContainText('Like Kafka with acks=1');
  const status = page.locator('main').getByRole('status');
  await page.getByRole('searchbox').fill('tombstnoe');
  await expect(status).toContainText('Nothing matches exactly');
  await expect(links(page)).toHaveText([titleOf('deleted-and-back')]);
  await page.getByRole('searchbox').fill('<b>xyzzy');
  await expect(status).toContainText('Nothing was found');
  await expect(links(page)).toHaveCount(0);
});

test('the search and the filters are in the address, and Back leads to them again', async ({ page }) => {
  await page.goto('./stories.html');
  await page.getByRole('radio', { name: 'Failover' }).check();
  await page.getByRole('combobox', { name: 'Mode' }).selectOption('Majority');
  await expect(cardOf(page, 'split-brain')).toHaveCount(0);
  await expect(cardOf(page, 'power-cut')).toHaveCount(0);
  await expect(cardOf(page, 'leader-crash-quorum')).toBeVisible();
  await page.getByRole('searchbox').fill('raft');
  await page.getByRole('combobox', { name: 'Promise' }).selectOption('Linearizable');
  await expect(page).toHaveURL(/stories\.html\?q=raft&chapter=Failover&mode=Majority&promise=Linearizable$/);
  const title = titleOf('deposed-leader-local-read');
  await expect(links(page)).toHaveText([title]);
  await links(page).click();
  await expect(storyTitle(page)).toHaveText(title);
  await expect(storyTitle(page)).toBeInViewport();
  await page.goBack();
  await expect(links(page)).toHaveText([title]);
  await expect(page.getByRole('searchbox')).toHaveValue('raft');
});

test.describe('on a first visit', () => {
  test.use({ cold: true });

  test('the gallery asks for no engine until a story is opened, and only for pictures that are near', async ({ page }) => {
    /** @type {string[]} */
    const asked = [];
    page.on('request', (request) => asked.push(request.url()));
    const engine = () => asked.filter((url) => /\.wasm$|\/web-\w+\.js$/.test(url));
    await page.goto('./stories.html', { waitUntil: 'networkidle' });
    const card = cardOf(page, 'double-transfer');
    await expect(card.locator('svg')).toContainText('$100');
    await expect(card).toContainText('Breaks: Read your writes Async');
    expect(engine()).toEqual([]);
    expect(asked.filter((url) => /gallery\/.*\.svg$/.test(url)).length).toBeLessThan(20);
    // The whole card is the link.
    await card.click({ position: { x: 50, y: 50 } });
    await expect(page.locator('[data-run-title="The double transfer"] [data-stage-ready]')).toBeVisible();
    expect(engine()).not.toEqual([]);
  });
});

// A test in `crates/app_logic` opens every story, and compares the list with the scenarios.
test('each story but the twins is listed with its picture, and a story of each chapter opens', { tag: '@rare' }, async ({ page }) => {
  // So only the test moves the cursor.
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto('./stories.html');
  await expect(page.getByRole('heading', { level: 2 })).toHaveText(INDEX.chapters.map(({ chapter }) => chapter));
  const listed = ENTRIES.filter((entry) => !entry.twin_of);
  await expect(links(page)).toHaveText(listed.map(({ title }) => title));
  const drawn = listed.filter((entry) => !HISTORIES.includes(entry));
  await expect(page.locator('[data-picture]')).toHaveCount(drawn.length);
  await expect(page.locator('.rows')).toHaveCount(HISTORIES.length);
  await cardOf(page, drawn.at(-1).file).scrollIntoViewIfNeeded();
  await expect(cardOf(page, drawn.at(-1).file).locator('svg')).toBeVisible();
  for (const { chapter, stories: [{ title }] } of INDEX.chapters.filter(({ folder }) => !['puzzles', 'histories'].includes(folder))) {
    await page.getByRole('radio', { name: chapter }).check();
    await page.getByRole('link', { name: title, exact: true }).click();
    await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', title);
    await expect(page.getByRole('alert')).toHaveCount(0);
    await scrub(page, 0.6);
    expect(await now_us(page)).toBeGreaterThan(0);
    await choose(page, 'Stories');
  }
});

test('a twin is found by its own words, keeps its address, and is not offered as the next story', { tag: '@rare' }, async ({ page }) => {
  const at = ENTRIES.findIndex((entry) => entry.twin_of);
  const [before, twin, after] = ENTRIES.slice(at - 1, at + 2);
  await page.goto(`./stories.html?${new URLSearchParams({ q: twin.title })}`);
  await expect(links(page)).toHaveText([twin.title]);
  for (const { file, title } of [before, twin]) {
    await page.goto(`./#${file}`);
    await expect(storyTitle(page)).toHaveText(title);
    await scrub(page, 1);
    await expect(page.getByRole('link', { name: /^Next story/ })).toHaveText(`Next story: ${after.title}`);
  }
});

test('a card opens playing, but not where motion is reduced, and its address alone waits for Play', async ({ page }) => {
  for (const file of ['double-transfer', 'time-goes-backwards']) {
    await page.goto(`./stories.html?q=${file}`);
    await cardOf(page, file).click();
    await expect(storyTitle(page)).toHaveText(titleOf(file));
    await expect.poll(() => now_us(page)).toBeGreaterThan(0);
    expect(page.url()).not.toContain('play');
  }
  const waits = async (/** @type {string} */ file) => {
    await expect(storyTitle(page)).toHaveText(titleOf(file));
    await expect(page.locator('button.play')).toHaveText('Play');
    expect(await now_us(page)).toBe(0);
  };
  await page.goto('./#split-brain');
  await waits('split-brain');
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto('./stories.html');
  await cardOf(page, 'double-transfer').click();
  await waits('double-transfer');
});

test('a puzzle and a history open from their cards, and the name of a history is an address', async ({ page, complaints }) => {
  complaints.expect(/404/);
  await page.goto('./stories.html?chapter=Puzzles');
  await links(page).first().click();
  await expect(page.getByRole('link', { name: 'Level 1', exact: true })).toHaveAttribute('aria-current', 'page');
  await page.goto('./stories.html?chapter=Histories');
  await links(page).first().click();
  const history = page.getByRole('textbox', { name: 'The history' });
  await expect(history).toHaveValue(/the second write takes effect/);
  await page.goto('./stories.html');
  await page.goto('./#two-orders');
  await expect(history).toHaveValue(/Causal, but not sequential/);
  await page.goBack();
  await expect(page).toHaveURL(/stories\.html$/);
});

test('a host’s own story keeps a name that a history has too', { tag: '@rare' }, async ({ page }) => {
  const chapters = [{ chapter: 'Our course', stories: [{ file: 'stale-read', title: 'Ours' }] }];
  await page.route('**/scenarios/index.json', (route) => route.fulfill({ json: { version: 1, chapters } }));
  const story = { version: 1, title: 'Ours', protocol: { kind: 'single_leader' }, clients: [{ name: 'Zoë', does: [{ write: { a: 1 } }] }] };
  await page.route('**/scenarios/stale-read.json', (route) => route.fulfill({ json: story }));
  await page.goto('./stories.html');
  await expect(cardOf(page, 'stale-read').locator('.stand-in')).toBeVisible();
  await links(page).click();
  await expect(storyTitle(page)).toHaveText('Ours');
});

test('on a phone the gallery is a list of chapters, and Back leads to the one that was open', { tag: '@phone' }, async ({ page, axe }) => {
  await page.goto('./stories.html');
  await expect(page.locator('summary h2')).toHaveText(INDEX.chapters.map(({ chapter }) => chapter));
  await expect(links(page)).toHaveCount(INDEX.chapters[0].stories.length);
  await page.locator('summary', { hasText: 'Failover' }).tap();
  await axe();
  await cardOf(page, 'split-brain').tap();
  await expect(storyTitle(page)).toHaveText('Split brain');
  await page.goBack();
  await expect(cardOf(page, 'split-brain')).toBeInViewport();
  await page.getByRole('searchbox').fill('tombstone');
  await expect(links(page)).toHaveText([titleOf('deleted-and-back')]);
});

test('a story that the host has added is listed, found and opened', async ({ page }) => {
  const title = '<i>Week</i> 3';
  const added = { chapter: 'Our course', stories: [{ file: 'week-3', title, terms: ['homework'] }, null, { title: 'No file' }] };
  await page.route('**/scenarios/index.json', (route) => route.fulfill({ json: { ...INDEX, chapters: [added, ...INDEX.chapters] } }));
  const story = { version: 1, title, protocol: { kind: 'single_leader' }, clients: [{ name: 'Zoë', does: [{ write: { a: 1 } }] }] };
  await page.route('**/scenarios/week-3.json', (route) => route.fulfill({ json: story }));
  await page.goto('./stories.html');
  await expect(page.locator('h2:text("Our course") + ul').getByRole('link')).toHaveText([title]);
  await expect(cardOf(page, 'week-3').locator('.stand-in')).toBeVisible();
  await page.getByRole('searchbox').fill('homework');
  await expect(links(page)).toHaveText([title]);
  await links(page).click();
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', title);
});

test('the keyboard leaves out what was seen, and opens a story', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./stories.html');
  await page.evaluate(() => localStorage.setItem('replicascope.seen', 'double-transfer'));
  await page.reload();
  await expect(cardOf(page, 'double-transfer')).toContainText('Seen');
  await tabTo(page, '[name=unseen]');
  await page.keyboard.press('Space');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await expect(storyTitle(page)).toHaveText(ENTRIES[1].title);
});

for (const theme of ['light', 'dark']) {
  test(`in the ${theme} theme, pictures have the stage's colours, and nothing keeps people out`, { tag: '@phone' }, async ({ page, axe }) => {
    await page.goto('./learn.html');
    await page.evaluate((theme) => {
      localStorage.setItem('replicascope.theme', theme);
      localStorage.setItem('replicascope.seen', 'split-brain');
      localStorage.setItem('replicascope.learn:/some/folder/', '{"lag":{"answers":{"0":1},"solved":[],"done":true}}');
    }, theme);
    for (const address of ['./stories.html?chapter=Failover', './stories.html?q=split+brain', './learn.html']) {
      await page.goto(address);
      const name = page.locator('.key-moment text.name').first();
      await expect(name).toHaveCSS('fill', await page.locator('body').evaluate((body) => getComputedStyle(body).color));
      await expect(page.locator('.mark.done')).toHaveCount(1);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(page.viewportSize().width);
      await axe();
    }
    await expect(page.getByRole('progressbar')).toHaveAttribute('value', '1');
  });
}
