// What several measurements of the page need: its memory, and percentiles.

/**
 * Lets `memoryOf` see the memory of the WebAssembly. That is the module's own affair, and can only be seen where it is made.
 * @param {import('@playwright/test').Page} page
 */
export function watchMemory(page) {
  return page.addInitScript(() => {
    for (const name of ['instantiate', 'instantiateStreaming']) {
      const made = WebAssembly[name];
      WebAssembly[name] = async (...given) => {
        const result = await made.apply(WebAssembly, given);
        // The first part has it, and the later ones use it.
        globalThis.wasmMemory ??= (result.instance ?? result).exports.memory;
        return result;
      };
    }
  });
}

/**
 * The bytes of the WebAssembly and of the script heap, and the number of DOM nodes, without garbage.
 * @param {import('@playwright/test').Page} page
 * @param {import('@playwright/test').CDPSession} cdp
 */
export async function memoryOf(page, cdp) {
  await cdp.send('HeapProfiler.collectGarbage');
  const { usedSize } = await cdp.send('Runtime.getHeapUsage');
  const { nodes } = await cdp.send('Memory.getDOMCounters');
  return { wasm: await page.evaluate(() => globalThis.wasmMemory?.buffer.byteLength ?? 0), heap: usedSize, nodes };
}

/**
 * The number that this many percent of all are not above.
 * @param {number[]} numbers
 * @param {number} percent
 */
export function rank(numbers, percent) {
  const sorted = numbers.toSorted((one, other) => one - other);
  return round(sorted[Math.ceil((sorted.length * percent) / 100) - 1] ?? 0);
}

/** @param {number} bytes */
export function mib(bytes) {
  return round(bytes / 2 ** 20);
}

/** @param {number} number */
export function round(number) {
  return Math.round(number * 100) / 100;
}
