/** Judges the speed claims of C76 and C77 on one target. The scenarios judge order, loss and duplicates. */
import { type MeasuredClaim, sampled, sampledText, verdictIf } from '../../kit/measured-claim.ts';
import { atLeast, atMost, type Comparison, type Sampled } from '../../kit/noise.ts';

/** One round. A speed-up is the drain time of the unchanged layout divided by that of the named layout. */
export interface Round {
  readonly roundRobin: number;
  readonly byKey: number;
  readonly moreConsumers: number;
  /** The gain from larger polls with light work, divided by the gain with heavy work. */
  readonly largerPolls: number;
}

export const SPEED_UP_MIN = 1.25;
/** Ten consumers on one partition. Noise stays below this value, and a real speed-up would be far above it. */
export const NO_SPEED_UP_MAX = 1.5;

interface Check extends Pick<MeasuredClaim<never>, 'claim' | 'aspect' | 'variant'> {
  readonly metric: keyof Round;
  readonly text: string;
  passes(speedUp: Sampled): Comparison;
}

function speedUpClaim({ metric, text, passes, ...names }: Check): MeasuredClaim<readonly Round[]> {
  return {
    ...names,
    expected: ['conditional'],
    isTimed: true,
    judge: (rounds) => {
      const speedUp = sampled(rounds.map((round) => round[metric]));
      const scope = `${text}: ${sampledText(speedUp, 'ratio')}`;
      return { verdict: verdictIf(passes(speedUp), 'conditional'), scope, runs: rounds.length };
    },
  };
}

const CHECKS: readonly Check[] = [
  {
    claim: 'C76',
    aspect: 'round robin',
    variant: 'before',
    metric: 'roundRobin',
    text: 'speed-up with ten partitions filled round robin',
    passes: (speedUp) => atLeast(speedUp, 2 * SPEED_UP_MIN),
  },
  {
    claim: 'C76',
    aspect: 'by key',
    metric: 'byKey',
    text: 'speed-up with ten partitions filled by key',
    passes: (speedUp) => atLeast(speedUp, SPEED_UP_MIN),
  },
  {
    claim: 'C77',
    aspect: 'consumers alone',
    variant: 'before',
    metric: 'moreConsumers',
    text: 'speed-up with ten consumers on one partition',
    passes: (speedUp) => atMost(speedUp, NO_SPEED_UP_MAX),
  },
  {
    claim: 'C77',
    aspect: 'partitions and consumers',
    metric: 'roundRobin',
    text: 'speed-up with ten consumers on ten partitions',
    passes: (speedUp) => atLeast(speedUp, SPEED_UP_MIN),
  },
  {
    claim: 'C77',
    aspect: 'larger polls',
    metric: 'largerPolls',
    text: 'gain from larger polls with light work, relative to heavy work',
    passes: (speedUp) => atLeast(speedUp, SPEED_UP_MIN),
  },
];

export const MEASURED_CLAIMS: readonly MeasuredClaim<readonly Round[]>[] = CHECKS.map(speedUpClaim);
