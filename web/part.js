// The build adds this to the script that loads the later parts of the program: see `crates/xtask/src/site/parts.rs`.

/**
 * Starts a part, whatever type the server has given it.
 * @param {Promise<Response>} coming
 * @param {WebAssembly.Imports} imports
 */
export async function startPart(coming, imports) {
  try {
    const answer = await coming;
    if (answer.headers.get('content-type') === 'application/wasm') return await WebAssembly.instantiateStreaming(answer, imports);
    return await WebAssembly.instantiate(await answer.arrayBuffer(), imports);
  } catch (error) {
    // The site may have been updated since this page was opened.
    await globalThis.replicascopeSite?.renew();
    throw error;
  }
}
