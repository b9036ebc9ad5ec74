/** Recognizes a full network link of this machine, which would otherwise look like a slow cluster. Linux only. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Packet headers and gaps take the rest. */
const FULL_SHARE = 0.9;

function numberIn(...path: readonly string[]): number {
  try {
    return Number(readFileSync(join(...path), 'latin1'));
  } catch {
    // Loopback and wireless interfaces have no speed.
    return Number.NaN;
  }
}

/** Returns a function that names an interface that has been full since this call, as a clause, or returns null. */
export function linkMeter(directory = '/sys/class/net'): (seconds: number) => string | null {
  const counters = (existsSync(directory) ? readdirSync(directory) : []).flatMap((name) => {
    const megabits = numberIn(directory, name, 'speed');
    return (megabits > 0 ? ['tx_bytes', 'rx_bytes'] : []).map((file) => {
      const read = (): number => numberIn(directory, name, 'statistics', file);
      return { name, megabits, read, before: read() };
    });
  });
  return (seconds) => {
    const full = counters.find(
      (each) => ((each.read() - each.before) * 8) / seconds / 1e6 >= FULL_SHARE * each.megabits,
    );
    return full === undefined ? null : `its network interface ${full.name} of ${full.megabits} Mbit/s was full`;
  };
}
