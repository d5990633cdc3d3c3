// For the page that is a single file: its other files are packed into the page. This `fetch` and this `Worker`
// replace the browser's own.

/** The page itself, before anything is drawn. A SCORM package needs it, and a page from a disk can't read its own file. */
const SOURCE = window === window.parent ? `<!DOCTYPE html>${document.documentElement.outerHTML}` : undefined;

/**
 * The content of a packed file; undefined if there is no such file.
 * @param {string | URL} address
 */
function unpack(address) {
  const name = String(address).split('/').pop();
  if (name === 'replicascope.html') return SOURCE;
  const packed = document.querySelector(`[data-file="${CSS.escape(name)}"]`)?.textContent;
  if (packed === undefined) return undefined;
  const bytes = Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0));
  return new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
}

/** @param {string | URL} address */
export async function fetch(address) {
  const content = unpack(address);
  const type = String(address).endsWith('.wasm') ? 'application/wasm' : 'application/json';
  return new Response(content, { status: content ? 200 : 404, headers: { 'content-type': type } });
}

/** No script lies beside this page, so the server is not asked for one. The page then does the work itself. */
export class Worker {
  constructor() {
    throw new Error('the page that is a single file has no workers');
  }
}
