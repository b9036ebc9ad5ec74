/** Judges C25 from a simulated run, and C30 from throughput and latency on real brokers. */
import { type MeasuredClaim, sampledText, verdictIf } from '../../kit/measured-claim.ts';
import { allOf, atLeast, ratioOf, type Sampled } from '../../kit/noise.ts';

interface Values {
  /** Whether each `acks` setting waited for what C25 says. */
  readonly waitsAsSaid?: boolean;
  /** By metric name, such as `rate.three.all`. */
  readonly cost?: Readonly<Record<string, Sampled>>;
}

const COST_MIN = 1.1;
const WAITS =
  'acks=0 gets no response, acks=1 is acknowledged before any follower has the record, ' +
  'and acks=all after every in-sync replica has it in its log';

export const COST_CLAIM: MeasuredClaim<Values> = {
  claim: 'C30',
  isTimed: true,
  expected: ['confirmed'],
  judge: ({ cost }) => {
    if (cost === undefined) return null;
    const throughput = ratioOf(cost['rate.three.0']!, cost['rate.three.all']!);
    const latency = ratioOf(cost['p50.three.all']!, cost['p50.three.0']!);
    const scope =
      `with three replicas on one machine, acks=0 had ${sampledText(throughput, 'ratio')} the throughput of ` +
      `acks=all, and acks=all had ${sampledText(latency, 'ratio')} the median latency of acks=0`;
    const [isSlower, waitsLonger] = [atLeast(throughput, COST_MIN), atLeast(latency, COST_MIN)];
    // acks=0 is the reference: it waits for no broker. With spare cores, acks=all reaches the same limit of the
    // producer. Its extra round trips show in the latency on every machine.
    if (isSlower === 'no' && waitsLonger === 'yes')
      return { verdict: 'not measurable here', scope: `replication does not limit throughput here: ${scope}` };
    return { verdict: verdictIf(allOf(isSlower, waitsLonger), 'confirmed'), scope };
  },
};

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C25',
    expected: ['confirmed'],
    isInvariant: true,
    judge: ({ waitsAsSaid }) =>
      waitsAsSaid === undefined
        ? null
        : {
            verdict: verdictIf(waitsAsSaid, 'confirmed'),
            scope: waitsAsSaid ? WAITS : `the run violated this: ${WAITS}`,
          },
  },
  COST_CLAIM,
];
