// How many runs a second a survey makes in the page, and how many states a second the search finds there: one worker's work.
//
// Prints one line of JSON.
import { readFileSync } from 'node:fs';
import { inPage } from './measure.mjs';

const ROOT = new URL('../../', import.meta.url);
const WORKLOADS = {
  smallest: 'crates/replication/examples/survey/smallest.json',
  story: 'scenarios/double-transfer.json',
  twelve: 'crates/replication/examples/survey/twelve.json',
};
/** Two writes and two reads without a leader: some hundred thousand states. */
const REGISTER = {
  version: 1,
  title: 'A register',
  protocol: { kind: 'leaderless', nodes: 3, w: 2, r: 2, repair: 'write_back', coordinator: 'proxy' },
  clients: [
    { name: 'Alice', does: [{ write: { x: 1 } }, { write: { x: 2 } }] },
    { name: 'Bob', does: [{ read: ['x'] }, { read: ['x'] }] },
  ],
};

console.log(JSON.stringify(await inPage(async (page) => {
  /** @type {Record<string, number>} */
  const figures = {};
  for (const [name, path] of Object.entries(WORKLOADS)) {
    figures[name] = await page.evaluate(runsPerSecond, readFileSync(new URL(path, ROOT), 'utf8'));
  }
  figures.states = await page.evaluate(statesPerSecond, JSON.stringify(REGISTER));
  return figures;
})));

/** @param {string} document_ */
async function runsPerSecond(document_) {
  const { js } = /** @type {HTMLElement} */ (document.querySelector('script[data-js]')).dataset;
  const core = await import(new URL(js, document.baseURI).href);
  // The first call compiles. The browser then optimises the code for a second or two.
  await core.answer('survey', { document: document_, seeds: { start: 0, end: 10 } });
  let [seeds, took_ms] = [10, 0];
  while (took_ms < 2500) {
    seeds *= 2;
    const began = performance.now();
    await core.answer('survey', { document: document_, seeds: { start: 0, end: seeds } });
    took_ms = performance.now() - began;
  }
  return (1000 * seeds) / took_ms;
}

/** @param {string} document_ */
async function statesPerSecond(document_) {
  const { js } = /** @type {HTMLElement} */ (document.querySelector('script[data-js]')).dataset;
  const core = await import(new URL(js, document.baseURI).href);
  const began = performance.now();
  let known = await core.answer('search', { document: document_, promise: 'linearizable' });
  while (!known.is_over) known = await core.answer('search', { document: '', promise: '' });
  return (1000 * known.states) / (performance.now() - began);
}
