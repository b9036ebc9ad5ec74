/** Temporary directories that are deleted when this process exits, also after an interrupted run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folders = new Set<string>();

function removeAll(): void {
  for (const folder of folders) removeScratch(folder);
}

export function scratchFolder(name: string): string {
  // Not registered at load time, because labs also import this module in the browser.
  if (!process.listeners('exit').includes(removeAll)) process.on('exit', removeAll);
  const folder = mkdtempSync(join(tmpdir(), `mqlab-${name}-`));
  folders.add(folder);
  return folder;
}

/** Keeps the directory after this process exits. */
export function keepScratch(folder: string): string {
  folders.delete(folder);
  return folder;
}

export function removeScratch(folder: string): void {
  folders.delete(folder);
  // A server that was just killed may still create a file.
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}
