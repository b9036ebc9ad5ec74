/** Temporary directories that are deleted when this process exits, also after an interrupted run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const directories = new Set<string>();

function removeAll(): void {
  for (const directory of directories) removeScratch(directory);
}

export function scratchDirectory(name: string): string {
  // Not registered at load time, because labs also import this module in the browser.
  if (!process.listeners('exit').includes(removeAll)) process.on('exit', removeAll);
  const directory = mkdtempSync(join(tmpdir(), `mqlab-${name}-`));
  directories.add(directory);
  return directory;
}

/** Keeps the directory after this process exits. */
export function keepScratch(directory: string): string {
  directories.delete(directory);
  return directory;
}

export function removeScratch(directory: string): void {
  directories.delete(directory);
  // A server that was just killed may still create a file.
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}

/** @deprecated Use scratchDirectory. */
export const scratchFolder = scratchDirectory;
