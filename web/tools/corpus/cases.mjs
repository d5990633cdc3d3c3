// What the corpus asks a release to make.
import { openTab, scrub } from '../../e2e/helpers.mjs';

const lines = (/** @type {string} */ text) => text.replaceAll('; ', '\n');

const SYSTEMS = { single_leader: 'leader A followers B, C', multi_leader: 'leaders A, B, C', leaderless: 'leaderless A, B, C, D' };

/**
 * The stories of a preset, by name. Each has several wordings, of which the first that the release accepts is recorded.
 * @param {{ id: string, kind: keyof typeof SYSTEMS }} preset
 * @returns {[string, string[]][]}
 */
export function storiesOf({ id, kind }) {
  const story = (/** @type {string} */ events) => lines(`${SYSTEMS[kind]}  preset ${id}; start x = 0; ${events}`);
  // Some systems can't give the first answer.
  const reads = (/** @type {string} */ before, /** @type {number[]} */ ...values) => [...values, 'no answer', 'refused']
    .flatMap((reply) => ['C', 'C, B', 'C, B, A'].map((copies) => story(`${before}; Bob reads x from ${copies} gets ${reply}`)));
  const first = { single_leader: 'L', multi_leader: 'node-1', leaderless: 'A' }[kind];
  const does = [{ write: { x: 1 } }, { wait_ms: 2000, write: { x: 2 } }, { read: ['x'] }];
  return [
    [`${id}: write`, [story('Ann writes x = 1 at A reaching B, C gets done'), story('Ann writes x = 1 at A gets done')]],
    [`${id}: stale read`, reads(`Ann writes x = 1 at A reaching ${kind === 'leaderless' ? 'A' : 'nobody'}`, 0, 1)],
    [`${id}: failover`, reads(`Ann writes x = 1 at A; A crashes; ${kind === 'single_leader' ? 'C takes over' : 'wait'}; Ann writes x = 2 at C`, 2, 1)],
    [`${id}: failover in JSON`, [JSON.stringify({ version: 1, title: id, preset: id, clients: [{ name: 'Ann', does }], script: [{ at_ms: 1000, crash: first }] }, null, 1)]],
  ];
}

/** @type {[string, string[]][]} Stories whose verdict or events a later release has corrected. */
export const CORRECTED = Object.entries({
  'zero, then one': 'leader A followers B; start x = 0; Ann writes x = 1 reaching nobody; Bob reads x from B gets 0; x = 1 reaches B; Bob reads x from B gets 1; expect kept monotonic reads',
  'nothing, twice': 'leader A followers B; Ann writes x = 1 reaching nobody; Bob reads x from B; Bob reads x from B; expect kept monotonic reads',
  'no read repair': 'leaderless A, B, C, no read repair; w 1; Ann writes x = 1 reaching A; Bob reads x from A, B; Bob reads x from B gets 1',
  'no catch-up': 'leader A followers B, C, D, E  preset mongodb-w1; Ann writes x = 1 reaching B; A crashes; C takes over; Bob reads x from C gets nothing',
  'no catch-up, as a verdict': 'leader A followers B, C, D, E  preset mongodb-w1; Ann writes x = 1 reaching B; A crashes; C takes over; expect broken durability',
}).map(([name, text]) => [name, [lines(text)]]);

/** @typedef {(page: import('@playwright/test').Page) => Promise<unknown>} Move */

/** @type {(name: string) => Move} */
const mode = (name) => (page) => page.getByRole('radio', { name, exact: true }).check({ force: true });
/** @type {(name: string, value: number) => Move} */
const slider = (name, value) => (page) => page.getByRole('slider', { name, exact: true }).fill(String(value));
/** @type {(id: string) => Move} */
const preset = (id) => async (page) => {
  await (await openTab(page, 'Settings')).locator('#preset').selectOption(id, { force: true });
  // The panel covers the sliders.
  await page.getByRole('button', { name: 'Close the panel' }).click();
};
/** @type {(name: RegExp, nth?: number) => Move} */
const press = (name, nth = 0) => (page) => page.getByRole('button', { name }).nth(nth).press('Enter');

/** @type {Record<string, Move[]>} What a visitor does in the playground, from its first violation on. */
export const PLAYGROUND = {
  untouched: [],
  ...Object.fromEntries(['Semi-sync', 'Sync', 'Majority', 'Leaderless', 'Multi-leader'].map((name) => [name, [mode(name)]])),
  sliders: [mode('Leaderless'), slider('Copies N', 5), slider('Write W', 3), slider('Read R', 3)],
  'crash of the leader': [press(/^Crash /)],
  'crash of a follower': [mode('Sync'), press(/^Crash /, 1)],
  fix: [press(/^Try: /)],
  'fix and crash': [press(/^Try: /), press(/^Crash /)],
  ...Object.fromEntries(['patroni', 'mongodb', 'kafka-acks-1', 'cassandra-quorum', 'galera'].map((id) => [`preset ${id}`, [preset(id)]])),
  chat: [press(/^Consistent prefix/)],
  'chat with five copies': [press(/^Consistent prefix/), slider('Copies N', 5)],
};

/** @type {(name: string) => Move} */
const whatIf = (name) => (page) => page.getByRole('group', { name: 'What if' }).getByRole('button', { name }).click();
/** @type {Move} Goes to the middle of the run, so that the next action is tied to an operation. */
const halfway = (page) => scrub(page, 0.5);

/** @type {[string, Move][]} */
const SCENES = [
  ['Nothing fails', (page) => page.getByRole('button', { name: 'One payment' }).click()],
  ...['The leader crashes', 'A copy is down', 'The network splits', 'Two pay at once'].map((name) => /** @type {[string, Move]} */ ([name, whatIf(name)])),
  ['two reads', press(/^Monotonic reads/)],
  ['chat', press(/^Consistent prefix/)],
];

/** @type {Record<string, Move[]>} The same in each situation of What if. */
export const SITUATIONS = Object.fromEntries(SCENES.flatMap(([name, scene]) => Object.entries({
  ...Object.fromEntries(['Async', 'Semi-sync', 'Sync', 'Majority', 'Leaderless', 'Multi-leader'].map((each) => [each, [scene, mode(each)]])),
  sliders: [scene, mode('Leaderless'), slider('Copies N', 5), slider('Write W', 3), slider('Lag', 14)],
  ...Object.fromEntries(['mysql-after-sync', 'etcd', 'cassandra-quorum', 'cassandra-all'].map((id) => [`${id} with five copies`, [scene, preset(id), slider('Copies N', 5)]])),
  fix: [press(/^Try: /), scene],
  'crash and restart': [scene, mode('Semi-sync'), press(/^Crash /i, 1), halfway, press(/^Restart /i)],
  'cut, write and read': [scene, mode('Majority'), press(/^Cut /), halfway, press(/^Let Alice write/), press(/^Let Alice read/)],
}).map(([variant, moves]) => [`${name}, ${variant}`, moves])));

/** @type {Move} Cuts a link or a copy off. Where the picture has no button for that, the first copy's menu has one. */
const cut = async (page) => {
  if (!await page.getByRole('button', { name: /^Cut / }).count()) await press(/^Replica /)(page);
  await press(/^Cut /)(page);
};

const MODES = ['async', 'semi-sync', 'sync', 'majority', 'leaderless', 'multi-leader'];

/** @type {[string, string, Move[]][]} Live traffic: a name, URL parameters, and what the visitor does. */
export const LIVE = [
  ...MODES.flatMap((name) => Object.entries({
    untouched: [],
    sliders: [slider('Copies N', 5), slider('Lag', 14)],
    'crash of the first copy': [press(/^Crash /i)],
    'crash and restart': [press(/^Crash /i, 1), press(/^Restart /i)],
    'cut, write and read': [cut, press(/^Let Alice write/), press(/^Let Alice read/)],
  }).map(([variant, moves]) => /** @type {[string, string, Move[]]} */ ([`${name}, ${variant}`, `mode=${name}`, moves]))),
  ...[
    // A later round has the faults from its start.
    ...MODES.map((name) => `mode=${name}&n=5&seed=4722&do=!((crash:L),(cut:F1,from:F2))`),
    ...MODES.flatMap((name) => ['leader-crashes', 'follower-down@11000', '!(network-splits@10500,nothing-fails@11500)'].map((fault) => `mode=${name}&fault=${fault}`)),
    ...['w=1&r=1', 'w=1&r=3', 'w=3&r=1', 'n=10&w=5&r=5'].map((quorums) => `mode=leaderless&${quorums}`),
    ...['leader_reads', 'sticky', 'one_partition', 'session_token'].flatMap((id) => [`fix=${id}`, `mode=majority&fix=${id}&do=(crash:L)`]),
    ...['postgresql', 'postgresql-any-1', 'patroni', 'mysql-after-sync', 'mongodb', 'etcd', 'kafka-acks-1', 'cassandra-quorum', 'galera']
      .flatMap((id) => [`preset=${id}`, `preset=${id}&n=5&do=(crash:L)`]),
    'mode=leaderless&with=(/protocol/repair:write_back)',
  ].map((parameters) => /** @type {[string, string, Move[]]} */ ([parameters, parameters, []])),
];

/** @type {{ line: string, input?: string }[]} Command lines besides `run`. */
export const COMMANDS = [
  ...['Cognome;Nome\nEsempio;Alice', 'Alumnos\nAna Ejemplo', 'Nombre,Primer apellido,Segundo apellido\nAna,Ejemplo,Prueba']
    .map((input) => ({ line: 'questions --names - --seed v2-7 --kind quorum --json', input })),
  ...['480x270', '1920x1080'].map((size) => ({ line: `picture nine-copies --size ${size} -o a.svg` })),
  { line: 'picture - -o a.svg', input: CORRECTED[1][1][0] },
  { line: 'survey answer-before-question --seeds 0..10 --json' },
];
