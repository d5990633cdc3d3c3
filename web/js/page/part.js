// The build adds this to the script that loads the later parts of the program: see `crates/dev/xtask/src/site/parts.rs`.

/**
 * Starts a part.
 * @param {Promise<Response>} coming
 * @param {WebAssembly.Imports} imports
 */
export async function startPart(coming, imports) {
  try {
    const module = await compilePart(await coming);
    return { module, instance: await WebAssembly.instantiate(module, imports) };
  } catch (error) {
    // The site may have been updated since this page was opened.
    await globalThis.replicascopeSite?.renew();
    globalThis.replicascopeSite?.tellAround({ type: 'error', text: 'A part of the page did not load. Check your connection.' });
    throw error;
  }
}

/**
 * Compiles a part, whatever type the server has given it.
 * @param {Response} answer
 */
async function compilePart(answer) {
  if (answer.headers.get('content-type') === 'application/wasm') return WebAssembly.compileStreaming(answer);
  return WebAssembly.compile(await answer.arrayBuffer());
}
