/** Random plans, from everything that the stages so far allow. */
import type { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { type Crash, DAMAGES, IN_FLIGHT_MAX, MOMENTS, NODES, type Script, type Step, TROUBLES } from './plan.ts';
import { ONE, READ, REJOIN, RETRY, showLogs } from './steps.ts';

const ROTATION = [...REJOIN, READ, ONE, ...showLogs(9, NODES), RETRY];

export function randomScript(stage: number, random: SimRandom): Script {
  const pick = <const T>(...values: readonly T[]): T => values[random.integer(values.length)]!;
  /** One of the values, with that probability, from that stage on. */
  const maybe = <const T>(from: number, chance: number, ...values: readonly T[]): T | undefined =>
    stage >= from && random.chance(chance) ? pick(...values) : undefined;
  const node = () => pick(...NODES);
  const partition = (): number => (stage === 7 ? pick(0, 1, 10) : 0);
  const group = (): string => pick('billing', 'shipping');
  const crash = (): Crash => ({
    power: maybe(3, 0.8, ...DAMAGES),
    percent: random.integer(101),
    spared: maybe(5, 0.4, 1, 2, 3),
    at: pick('fsync', ...MOMENTS),
    later: maybe(2, 0.5, 1, 2, 3, 5),
    nodes: stage >= 8 ? [node()] : undefined,
  });
  const crashes = (): Crash[] | undefined =>
    stage >= 2 && random.chance(stage >= 8 ? 0.1 : 0.3) ? Array.from({ length: pick(1, 1, 1, 2) }, crash) : undefined;
  const produce = (): Step => ({
    do: 'produce',
    batches: 1 + random.integer(IN_FLIGHT_MAX),
    records: pick(1, 1, 2, 3),
    partitions: [...new Set([partition(), partition()])],
    producer: maybe(6, 0.3, 2),
    text: maybe(1, 0.2, 'awkward'),
    variant: random.integer(100),
    trouble: maybe(6, 0.3, ...TROUBLES),
    peek: maybe(1, 0.4, 'widely'),
    to: maybe(9, 0.3, ...NODES),
    crashes: crashes(),
  });
  const elect = (): Step => ({
    do: 'elect',
    leader: maybe(9, 0.9, ...NODES),
    without: random.chance(0.3) ? [node()] : undefined,
    crashes: crashes(),
  });

  const makers: (() => Step)[] = [produce, produce, produce, () => ({ do: 'read' })];
  if (stage >= 6) makers.push(() => ({ do: 'retry', confirmed: maybe(6, 0.5, true), crashes: crashes() }));
  if (stage === 7) {
    const commit = (): Step => ({
      do: 'commit',
      group: group(),
      partition: partition(),
      offset: random.integer(4),
      generation: maybe(7, 0.3, 'old'),
      peek: maybe(7, 0.3, true),
      crashes: crashes(),
    });
    makers.push(commit, commit, () => ({ do: 'join', group: group(), crashes: crashes() }));
  }
  if (stage >= 8) {
    makers.push(
      elect,
      () => ({ do: 'wait' }),
      () => ({
        do: 'isolate',
        node: node(),
        only: maybe(8, 0.5, 'in', 'out'),
        delayed: maybe(8, 0.6, true),
        afterAppend: maybe(8, 0.3, true),
      }),
      () => ({ do: 'heal', delayed: maybe(9, 0.6, 'reversed', 'held'), crashes: crashes() }),
      () => (stage === 8 || random.chance(0.2) ? { do: 'replace', nodes: [node()] } : elect()),
    );
  }
  const stepsOf = (length: number): Step[] => Array.from({ length }, () => pick(...makers)());
  return {
    retention: stage >= 5 && stage <= 7 ? pick(8, 20) : undefined,
    steps: stage === 9 ? [...stepsOf(20), ...ROTATION, ...stepsOf(20), ...ROTATION] : stepsOf(14),
  };
}
