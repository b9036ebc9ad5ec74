/** Judges the producer's mechanisms from simulated runs, and its settings from throughput on a real broker. */
import { type MeasuredClaim, sampledText, verdictIf } from '../../kit/measured-claim.ts';
import { atLeast, atMost, ratioOf, type Sampled } from '../../kit/noise.ts';
import type { Simulated } from './simulate.ts';

interface Values {
  readonly simulated?: Simulated;
  /** By metric name, such as `rate.sync`. */
  readonly rates?: Readonly<Record<string, Sampled>>;
}

const STAGES = 'interceptor, serializer, partitioner, accumulator, sender, broker, interceptor, callback';
/** The offsets that `seekAround` looks for. */
const SOUGHT = '0, 4, 3, 5';
/** Twice the buffer increases throughput if it gains more than this factor. */
const MEMORY_GAIN_MIN = 1.5;
const ASYNC_GAIN_MIN = 2;

function mechanism(
  claim: string,
  check: (simulated: Simulated) => readonly [holds: boolean, scope: string],
): MeasuredClaim<Values> {
  return {
    claim,
    expected: ['confirmed'],
    judge: ({ simulated }) => {
      if (simulated === undefined) return null;
      const [holds, scope] = check(simulated);
      return { verdict: verdictIf(holds, 'confirmed'), scope };
    },
  };
}

export const MEMORY_CLAIM: MeasuredClaim<Values> = {
  claim: 'C22',
  isTimed: true,
  expected: ['refuted'],
  judge: ({ rates }) => {
    if (rates === undefined) return null;
    const gain = ratioOf(rates['rate.memory-64']!, rates['rate.memory-32']!);
    return {
      verdict: verdictIf(atMost(gain, MEMORY_GAIN_MIN), 'refuted', 'confirmed'),
      scope:
        `throughput with buffer.memory at 64 MiB was ${sampledText(gain, 'ratio')} that of the default, for a burst ` +
        `larger than either buffer; the claim needs more than ${MEMORY_GAIN_MIN}×`,
    };
  },
};

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  mechanism('C10', ({ offsets }) => [
    offsets.length > 1 && offsets.every((log) => log.length > 1 && log.every((offset, at) => offset === at)),
    `records sent to alternating partitions got the offsets ${offsets.map((log) => log.join(', ')).join(' and ')}`,
  ]),
  mechanism('C11', ({ sought }) => {
    const same = sought.filter(({ offset, value }) => value === `parcel ${offset}`).length;
    return [
      same > 0 && same === sought.length,
      `${same} of ${sought.length} seeks returned the record written at that offset`,
    ];
  }),
  mechanism('C14', ({ byRule }) => [
    byRule.length === 2 &&
      byRule.every(
        (values, at) => values.length > 0 && values.every((value) => value.includes('express') === (at === 0)),
      ),
    `the rule sends "express" to partition 0; ${byRule.map((values, at) => `partition ${at} got ${values.join(', ')}`).join('; ')}`,
  ]),
  mechanism('C16', ({ sought }) => [
    sought.map(({ offset }) => offset).join(', ') === SOUGHT,
    `seeking returned ${sought.map(({ to, offset }) => `offset ${offset} for ${to}`).join(', ')}`,
  ]),
  mechanism('C20', ({ path }) => {
    const stages = path.map(({ stage }) => stage.split(/[ :]/)[0]).join(', ');
    return [stages === STAGES, `the record passed these stages: ${stages}`];
  }),
  {
    claim: 'C21',
    expected: ['outdated'],
    judge: ({ simulated }) => {
      if (simulated === undefined) return null;
      const { lingered, defaultRequests } = simulated;
      const batches =
        lingered.length > 1 && lingered.slice(1).every(({ requests }, at) => requests < lingered[at]!.requests);
      const counts = lingered.map(({ lingerMs, requests }) => `${requests} with linger.ms=${lingerMs}`).join(', ');
      return {
        verdict: verdictIf(batches, defaultRequests < (lingered[0]?.requests ?? 0) ? 'outdated' : 'confirmed'),
        scope: `produce requests: ${counts}, and ${defaultRequests} with the default, which was 0 before Kafka 4.0`,
      };
    },
  },
  MEMORY_CLAIM,
  {
    claim: 'C23',
    isTimed: true,
    expected: ['confirmed'],
    judge: ({ rates }) => {
      if (rates === undefined) return null;
      const gain = ratioOf(rates['rate.callback']!, rates['rate.sync']!);
      return {
        verdict: verdictIf(atLeast(gain, ASYNC_GAIN_MIN), 'confirmed'),
        scope: `sends with a callback had ${sampledText(gain, 'ratio')} the throughput of synchronous sends with linger.ms=0`,
      };
    },
  },
  mechanism('C24', ({ retry, buffer }) => [
    retry.sent > 1 && retry.stored === 1 && buffer.through > buffer.bytes,
    `after a lost response, sends: ${retry.sent}, copies in the log: ${retry.stored}; ` +
      `${buffer.through} bytes passed through a buffer of ${buffer.bytes}`,
  ]),
];
