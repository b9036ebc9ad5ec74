import { createHash } from 'node:crypto';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where `bench install` puts a peer, in the user's cache. Each `definition`, such as a pom, has a separate directory. */
export function installDirectory(name: string, definition: string): string {
  const hash = createHash('sha256').update(definition).digest('hex').slice(0, 16);
  const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');
  return join(cache, 'mqlab', 'peers', `${name}-${hash}`);
}
