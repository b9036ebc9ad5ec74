/** Judges C64 from what each assignor moved when a member left. */
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Change } from './figures/ownership.ts';

/** By assignor. The names of the broker-side assignors (KIP-848) start with `served-`. */
type Values = Readonly<Record<string, Pick<Change, 'moved' | 'needed' | 'interrupted'>>>;

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C64',
    expected: ['confirmed'],
    judge: (leaves) => {
      const isMinimal = (name: string): boolean => leaves[name]!.moved === leaves[name]!.needed;
      const isIncremental = (name: string): boolean => name === 'cooperative-sticky' || name.startsWith('served-');
      const all = Object.entries(leaves);
      const holds =
        isMinimal('sticky') &&
        isMinimal('cooperative-sticky') &&
        !isMinimal('roundrobin') &&
        all.every(([name, { interrupted }]) => (interrupted === 0) === isIncremental(name));
      const texts = all.map(([name, { moved, interrupted }]) => `${name} ${moved} and ${interrupted}`);
      return {
        verdict: verdictIf(holds, 'confirmed'),
        scope: `partitions moved and partitions interrupted when a member left: ${texts.join(', ')}`,
        runs: all.length,
      };
    },
  },
];
