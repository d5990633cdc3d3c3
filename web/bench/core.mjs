// Measures the core in the shipped wasm, in the browser, on the documents that the native bench uses.
//
// Prints one line of JSON, of the same shape as the native bench's.
import { readFileSync } from 'node:fs';
import { inPage } from './measure.mjs';

const RUNS = 5;
const read = (name) => readFileSync(new URL(`../../crates/replication/examples/bench/${name}.json`, import.meta.url), 'utf8');

console.log(JSON.stringify(await inPage(async (page) => {
  const figures = {};
  for (const name of ['busy-leader', 'busy-leaderless']) {
    const runs = [];
    for (let run = 0; run < RUNS; run += 1) runs.push(await call(page, 'bench_messages', { run: { document: read(name), seed: 1 } }));
    figures[name] = { messages_per_s: Math.max(...runs.map((run) => run.per_s)) };
  }
  figures['long-run'] = await call(page, 'bench_seek', { run: { document: read('long-run'), seed: 1 }, seeks: 2000 });
  return figures;
})));

function call(page, name, given) {
  return page.evaluate(async ([name, given]) => {
    const { js } = /** @type {HTMLElement} */ (document.querySelector('script[data-js]')).dataset;
    const core = await import(new URL(js, document.baseURI).href);
    return core.answer(name, given);
  }, [name, given]);
}
