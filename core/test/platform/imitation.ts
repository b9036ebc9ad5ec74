import { join } from 'node:path';

type Restriction = 'signals' | 'proc' | 'rename' | 'syscalls';

/** The imitation reads /proc itself. */
export const CAN_IMITATE = process.platform === 'linux';
if (!CAN_IMITATE) console.log('Skipped: other operating systems can only be imitated on Linux');

/** The environment variables for a child process that runs under `imitate.cjs`. */
export function imitating(...restrictions: readonly Restriction[]): Record<string, string> {
  const preload = JSON.stringify(join(import.meta.dirname, 'imitate.cjs'));
  return { MQLAB_IMITATE: restrictions.join(','), NODE_OPTIONS: `--require ${preload}` };
}

export const WINDOWS = imitating('signals', 'proc', 'rename', 'syscalls');
