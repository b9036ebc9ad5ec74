import { homedir } from 'node:os';
import { join } from 'node:path';

/** Holds what one check leaves for a later one. */
export function cacheDirectory(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'mqlab');
}
