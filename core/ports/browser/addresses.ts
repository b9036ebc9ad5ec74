/** Browser shims for `node:url` and `node:module`. Module URLs are their checkout paths under `file:///`. */
const PACKAGES = '/packages';

export const fileURLToPath = (url: string | URL): string => decodeURIComponent(new URL(url).pathname);
export const pathToFileURL = (path: string): URL => new URL(`file://${path}`);

/** The returned `require` can resolve package paths, but cannot load anything. */
export function createRequire(): unknown {
  const require = (name: string): never => {
    throw new Error(`${name} is not available in a browser`);
  };
  return Object.assign(require, { resolve: Object.assign(require, { paths: () => [PACKAGES] }) });
}

export default { createRequire, fileURLToPath, pathToFileURL };
