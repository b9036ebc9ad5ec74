/** Temporary folders that go with this process: an interrupted run leaves no gigabytes behind. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folders = new Set<string>();

function removeAll(): void {
  for (const folder of folders) removeScratch(folder);
}

export function scratchFolder(name: string): string {
  // Not at load time: labs import this module in the browser too.
  if (!process.listeners('exit').includes(removeAll)) process.on('exit', removeAll);
  const folder = mkdtempSync(join(tmpdir(), `mqlab-${name}-`));
  folders.add(folder);
  return folder;
}

/** From now on it outlives this process. */
export function keepScratch(folder: string): string {
  folders.delete(folder);
  return folder;
}

export function removeScratch(folder: string): void {
  folders.delete(folder);
  // A server that was just killed may still make a file.
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}
