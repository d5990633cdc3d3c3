// Finds the command and the browsers on this machine.
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The command of this repository. */
export const NATIVE = process.env.REPLICASCOPE ?? fileURLToPath(new URL('../../target/debug/replicascope', import.meta.url));

/**
 * The path of a program: the value of a variable, or else the first of these names that is found.
 * @param {string} variable
 * @param {string[]} names names to look for in the search path, or whole paths
 * @returns {string | undefined}
 */
export function findProgram(variable, names) {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return process.env[variable] ?? names.flatMap((name) => folders.map((folder) => resolve(folder, name))).find(runs);
}

/** @param {string} path */
function runs(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
