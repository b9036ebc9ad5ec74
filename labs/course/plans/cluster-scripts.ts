/** The fixed plans and the sweeps of the stages with three nodes. */
import type { Script, Step } from './plan.ts';
import {
  crash,
  elect,
  fill,
  isolate,
  measure,
  ONE,
  produce,
  produceInto,
  READ,
  RETRY,
  replace,
  script,
  TEXTS,
  torn,
  UNCONFIRMED,
} from './steps.ts';

const BLACKOUT = crash({ power: 'lost', nodes: ['n1', 'n2', 'n3'] });
const HEAL: Step = { do: 'heal' };
const HOLD: Step = { do: 'heal', delayed: 'held' };
const WAIT: Step = { do: 'wait' };
const LATE_INPUT = { only: 'in', delayed: true } as const;
const LATE_ACKNOWLEDGEMENT = { only: 'out', delayed: true, afterAppend: true } as const;

export const replication = [
  script(
    [
      ONE,
      replace('n1'),
      READ,
      produce({ to: 'n3', peek: true }),
      UNCONFIRMED,
      replace('n2', 'n3'),
      RETRY,
      READ,
      ...TEXTS,
    ],
    [BLACKOUT, replace('n1'), READ, ONE, crash({ power: 'lost' }), replace('n1', 'n3')],
  ),
  script(
    [ONE, isolate('n3'), produce({ peek: true }), replace('n1', 'n2'), HEAL, READ, RETRY, ONE],
    [isolate('n1'), produce({ peek: true }), replace('n2', 'n3')],
  ),
  script(
    [isolate('n2', LATE_ACKNOWLEDGEMENT), ONE, HEAL, READ, isolate('n2', LATE_INPUT), ONE, HEAL, ONE],
    [
      isolate('n2', { only: 'out', afterAppend: true }),
      ONE,
      HEAL,
      RETRY,
      isolate('n2', { only: 'in' }),
      ONE,
      HEAL,
      ONE,
    ],
    [isolate('n3'), ONE, elect('n1', 'n3'), RETRY, fill(3, 20), HEAL, elect('n1'), measure('network')],
    [produceInto({ ...torn('cut'), nodes: ['n3'] }), RETRY, replace('n1'), READ, replace('n2')],
  ),
];

/** Each node leads once, which shows its log. Then all logs are equal, and n1 leads. */
export const ROTATION: readonly Step[] = [
  ...[HEAL, { do: 'elect' } as const, READ, produce({ producer: 9, text: 'awkward', records: 18 })],
  ...[elect('n2'), READ, elect('n3'), READ, elect('n1'), READ, RETRY],
];
const eachThenRotation = (...parts: (readonly Step[])[]): Script =>
  script(parts.flatMap((part) => [...part, ...ROTATION]));
const splitBrain = (oldRecords: number, records: number): Step[] => [
  isolate('n1'),
  elect('n2', 'n1'),
  produce({ to: 'n1', records: oldRecords }),
  produce({ records }),
];

export const epochs = [
  eachThenRotation(
    [elect('n2', 'n1'), produce({ to: 'n1' }), elect('n2'), ONE, elect('n1'), READ],
    splitBrain(3, 1),
    splitBrain(2, 3),
    // The old leader still reaches its followers.
    [elect('n2', 'n1'), produce({ to: 'n1', peek: true }), ONE, produce({ to: 'n1', peek: true })],
    // Leaders alternate without replicating, so the leader's log lacks the follower's last epoch.
    [isolate('n1'), isolate('n2'), produce({ batches: 3 }), elect('n2'), ONE, elect('n1')],
    [
      isolate('n1'),
      isolate('n2'),
      produce({ batches: 2 }),
      elect('n2'),
      ONE,
      elect('n1'),
      ONE,
      elect('n2'),
      produce({ batches: 3 }),
      BLACKOUT,
    ],
  ),
  eachThenRotation(
    // A follower is elected before it has learned the high watermark.
    [ONE, isolate('n2'), crash({ nodes: ['n2'] }), WAIT, elect('n2')],
    // A follower is ahead of the new leader, crashes while it truncates, and is elected.
    [
      isolate('n2'),
      produce({ batches: 2 }),
      elect('n2', 'n3'),
      { do: 'heal', crashes: [{ at: 'discard', power: 'cut', nodes: ['n1'] }] },
      isolate('n1'),
      elect('n1'),
    ],
  ),
  eachThenRotation(
    // Batches from the old leader arrive after those of the new one.
    [
      isolate('n2', LATE_INPUT),
      isolate('n3'),
      produce({ batches: 2 }),
      HOLD,
      elect('n3', 'n1'),
      ONE,
      { do: 'heal', delayed: 'reversed' },
    ],
    // A reason to truncate arrives after the records have been committed.
    [isolate('n1'), ONE, elect('n2'), isolate('n1', LATE_INPUT), WAIT, elect('n1'), HOLD, RETRY, HEAL, WAIT],
    // An acknowledgement arrives when the same node leads again, with other records at those offsets.
    [
      ...[isolate('n3'), isolate('n2', LATE_ACKNOWLEDGEMENT), produce({ records: 3 }), elect('n3'), HOLD, ONE],
      ...[elect('n1'), READ, isolate('n2'), ONE, HEAL, isolate('n2'), WAIT, elect('n2')],
    ],
  ),
];

/** Each way to cut off a follower. Network faults start no process, so every one is combined with every situation. */
const cuts = (delayed?: true): Step[] =>
  ([{}, { only: 'in' }, { only: 'out', afterAppend: true }] as const).map((cut) => isolate('n2', { ...cut, delayed }));

const outage = (seconds: number): Step[] => [
  isolate('n2'),
  ONE,
  ...Array<Step>(seconds).fill({ do: 'wait', ms: 1000 }),
  HEAL,
  RETRY,
];

export const replicationSweeps = [
  script(
    [...cuts(), ...cuts(true)].flatMap((cut) => [
      // A producer retries while the leader waits.
      ...[cut, produce({ peek: true }), RETRY, HEAL, READ, RETRY],
      // The first messages of a role are cut off, and no producer follows.
      ...[elect('n1', 'n2'), ONE, cut, elect('n1'), WAIT, HEAL, READ],
    ]),
    // Each follower has a batch at some time, but never both.
    [ONE, isolate('n3'), ONE, isolate('n2'), replace('n2'), HEAL, isolate('n2'), WAIT, RETRY, HEAL, RETRY],
    [ONE, isolate('n3'), replace('n1'), WAIT],
  ),
  // A backoff that keeps doubling is late after at least one of these two outages.
  script(outage(5)),
  script(
    outage(8),
    // A follower recovers a batch that is only in its page cache.
    [
      produceInto({ at: 'fsync', nodes: ['n2'] }),
      RETRY,
      isolate('n2'),
      crash({ power: 'lost', nodes: ['n2'] }),
      replace('n1', 'n3'),
    ],
  ),
];

export const epochSweeps: readonly Script[] = [
  // Messages are overtaken within an epoch, and their receiver is elected before anything can repair it.
  script(
    cuts(true).flatMap((cut) => [
      cut,
      ONE,
      HOLD,
      RETRY,
      ONE,
      HEAL,
      isolate('n2'),
      WAIT,
      elect('n2'),
      HEAL,
      READ,
      elect('n1'),
      READ,
    ]),
  ),
  // A follower misses a whole epoch, and then its acknowledgement of a replaced batch arrives.
  eachThenRotation(
    ...[1, 3].map((records) => [
      ...[
        isolate('n3'),
        isolate('n2', LATE_ACKNOWLEDGEMENT),
        produce({ records }),
        elect('n3'),
        HOLD,
        isolate('n2'),
        ONE,
      ],
      ...[elect('n1'), WAIT, HEAL, isolate('n2'), RETRY, elect('n2')],
    ]),
  ),
  // The tail to remove spans segments, and the node restarts afterward.
  {
    ...eachThenRotation([
      ...[
        ONE,
        isolate('n1'),
        elect('n2', 'n1'),
        ...[1000, 1, 1].map((records) => produce({ to: 'n1', records, text: 'sized' })),
      ],
      ...[HEAL, elect('n2'), ONE, ONE, crash({ power: 'lost', nodes: ['n1'] }), elect('n1'), READ],
    ]),
    retention: 1200,
  },
  eachThenRotation([
    ...TEXTS,
    isolate('n1'),
    elect('n2', 'n1'),
    produce({ to: 'n1', text: 'large' }),
    produce({ to: 'n1' }),
    HEAL,
    elect('n2'),
    ONE,
    ONE,
    crash({ nodes: ['n1'] }),
    elect('n1'),
    READ,
  ]),
];
