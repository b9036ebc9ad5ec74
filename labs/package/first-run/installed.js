/**
 * Compares `node_modules` with `package-lock.json`.
 *
 * It reads npm's own record of the installed packages, which npm writes as the last step of an install. So it accepts an
 * install that the user has run, and rejects one that was interrupted.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const recordOf = (top) => join(top, 'node_modules', '.package-lock.json');
/** The Node.js that runs the checkout. The install script of the package `node` puts it there. */
export const runtimeOf = (top) =>
  join(top, 'node_modules/node/bin', process.platform === 'win32' ? 'node.exe' : 'node');

/** Returns why the checkout `top` needs an install, or null if it has every locked package. */
export function whyInstall(top) {
  const installed = packagesIn(recordOf(top));
  if (installed === null)
    return existsSync(join(top, 'node_modules')) ? 'the last install did not finish' : 'nothing is installed yet';
  const locked = packagesIn(join(top, 'package-lock.json'));
  if (locked === null) return 'package-lock.json cannot be read';
  for (const [path, { version, optional }] of Object.entries(locked)) {
    const name = /^.*node_modules\/(.+)$/.exec(path)?.[1];
    const found = installed[path];
    // A workspace has no such name, and most optional packages are for other systems.
    if (name === undefined || (optional && found === undefined)) continue;
    if (found === undefined || !existsSync(join(top, path, 'package.json'))) return `${name} is missing`;
    if (found.version !== version) return `${name} is ${found.version} instead of ${version}`;
  }
  return existsSync(runtimeOf(top)) ? null : 'the install script of the package "node" has not run';
}

function packagesIn(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).packages ?? null;
  } catch {
    return null;
  }
}
