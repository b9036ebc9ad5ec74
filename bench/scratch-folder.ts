/** Temporary folders that go with this process: an interrupted run leaves no gigabytes behind. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
// Its handler comes first: servers are killed before their folders go.
import './end-with-this-process.ts';

const folders = new Set<string>();

process.once('exit', () => {
  for (const folder of folders) removeScratch(folder);
});

export function scratchFolder(name: string): string {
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
