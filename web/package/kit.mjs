// The folder `kit/` of the npm package: the element together with its simulation. This file needs only Node.js itself.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The line of `web/replica-scope.js` that says where its own simulation is. */
const PLACE = 'const OWN = {};';

/** A doc comment on lines of its own. Bundlers copy some into every page, and the types are in `replica-scope.d.ts`. */
const DOC_COMMENT = /^ +\/\*\*(?:[^*]|\*(?!\/))*\*\/\n/gm;

/**
 * Writes the kit: a script and the page beside it for script tags, and the same as modules for bundlers.
 * @param {string} site The folder of the built site.
 * @param {string} folder
 */
export async function writeKit(site, folder) {
  const element = await readFile(new URL('../replica-scope.js', import.meta.url), 'utf8');
  if (!element.includes(PLACE)) throw new Error(`web/replica-scope.js has no line “${PLACE}”`);
  const page = await readFile(join(site, 'replicascope.html'), 'utf8');
  const files = {
    'replica-scope.js': element.replace(PLACE, "const OWN = { address: new URL('replicascope.html', HOME || document.baseURI).href };"),
    'replicascope.html': page,
    'module.js': element.replace(DOC_COMMENT, '').replace(PLACE, "const OWN = { load: () => import('./simulation.js') };"),
    'simulation.js': `export default ${JSON.stringify(page)};\n`,
  };
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}
