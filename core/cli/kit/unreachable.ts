import net from 'node:net';
import { addressOf } from '../../client/client-config.ts';
import { note } from './output.ts';

/**
 * Warns after one second if no bootstrap server accepts connections. Clients keep retrying for a minute, because a
 * broker may be starting, but a mistyped port should be noticed sooner.
 *
 * Invariant: it connects only to the client's bootstrap servers and sends nothing.
 */
const PATIENCE_MS = 1_000;
const CONNECT_MS_MAX = 2_000;

/** Returns a function that cancels the warning. */
export function warnIfUnreachable(servers: string): () => void {
  let isOver = false;
  const timer = setTimeout(async () => {
    const names = servers.split(',').map((server) => server.trim());
    const failures = await Promise.all(names.map(failureOf));
    if (isOver || failures.includes(null)) return;
    const words = names.map((name, i) => `${name} (${failures[i]})`);
    note(`cannot connect to ${words.join(', ')}; still trying`);
  }, PATIENCE_MS);
  timer.unref();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}

/** Resolves to null if the server accepts connections. */
function failureOf(server: string): Promise<string | null> {
  const { host, port } = addressOf(server);
  return new Promise((resolve) => {
    const socket = net.connect({ host, port, timeout: CONNECT_MS_MAX });
    const end = (failure: string | null): void => {
      socket.destroy();
      resolve(failure);
    };
    socket.once('connect', () => end(null));
    socket.once('timeout', () => end('timed out'));
    socket.once('error', (error: NodeJS.ErrnoException) => end(WORDS[error.code ?? ''] ?? error.code ?? error.message));
  });
}

const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENOTFOUND: 'unknown host',
  EAI_AGAIN: 'unknown host',
};
