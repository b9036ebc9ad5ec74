/**
 * The fixed plans of each stage: at least one for each requirement of its text. The first tells the stage's story.
 *
 * A crash is tied to a kind of command, not to a time, so it finds the same window in any design.
 */
import type { Crash, NodeName, Script, Step, StepOf } from './plan.ts';

type Options<Kind extends Step['do']> = Omit<StepOf<Kind>, 'do'>;

const produce = (options: Options<'produce'> = {}): Step => ({ do: 'produce', ...options });
const produceInto = (...crashes: Crash[]): Step => produce({ records: 3, crashes });
const crash = (...crashes: Crash[]): Step => ({ do: 'crash', crashes });
const fill = (rounds: number, records: number, ...crashes: Crash[]): Step => ({ do: 'fill', rounds, records, crashes });
const measure = (cost: Options<'measure'>['cost']): Step => ({ do: 'measure', cost });
const commit = (offset: number, options: Partial<Options<'commit'>> = {}): Step => ({
  do: 'commit',
  offset,
  ...options,
});
const isolate = (node: NodeName, options: Partial<Options<'isolate'>> = {}): Step => ({
  do: 'isolate',
  node,
  ...options,
});
const elect = (leader: NodeName, ...without: NodeName[]): Step => ({ do: 'elect', leader, without });
const replace = (...nodes: NodeName[]): Step => ({ do: 'replace', nodes });
const torn = (power: Crash['power'], percent?: number): Crash => ({ power, at: 'fsync', percent });

const ONE = produce();
const UNCONFIRMED = produce({ trouble: 'lost-response' });
const FIVE_UNCONFIRMED = produce({ batches: 5, records: 2, trouble: 'lost-response' });
const KILL = crash({});
const POWER = crash({ power: 'lost' });
const BLACKOUT = crash({ power: 'lost', nodes: ['n1', 'n2', 'n3'] });
const READ: Step = { do: 'read' };
const RETRY: Step = { do: 'retry' };
const ROUTE: Step = { do: 'route' };
const JOIN: Step = { do: 'join' };
const HEAL: Step = { do: 'heal' };
const HOLD: Step = { do: 'heal', delayed: 'held' };
const WAIT: Step = { do: 'wait' };
const LATE_INPUT = { only: 'in', delayed: true } as const;
const LATE_ACKNOWLEDGEMENT = { only: 'out', delayed: true, afterAppend: true } as const;
const TEXTS = [
  produce({ text: 'awkward', records: 18 }),
  produce({ text: 'bare' }),
  produce({ text: 'bare', records: 7 }),
  produce({ text: 'large', records: 2 }),
  produce({ text: 'identical', records: 2 }),
];
const GROUPS = ['billing1', 'Billing', 'billing 0', '', '__proto__', ' 审计 a/b:c|d,"e"\r\n', 'g'.repeat(150)];

const script = (...parts: (Step | readonly Step[])[]): Script => ({ steps: parts.flat() });
/** Segments that follow `retention` hold only a few records. */
const tiny = (...parts: (Step | readonly Step[])[]): Script => ({ ...script(...parts), retention: 8 });
const sized = (...parts: (Step | readonly Step[])[]): Script => ({ ...script(...parts), retention: 2000 });

/** Crashes at the first commands of a roll or a deletion, and continues before the segments involved have expired. */
const acrossRolls = (at: 'create' | 'discard', powers: readonly Crash['power'][]): Step[] =>
  powers.flatMap((power, later) => [fill(8, 1, { at, later, power }), READ, produce({ batches: 3 }), READ]);

const produceAndFetch = [
  script(ONE, READ, produce({ batches: 3, records: 4 }), READ, TEXTS),
  script(READ, fill(4, 60)),
];

const kills = [
  script(ONE, KILL, READ, produce({ batches: 2, records: 3 }), TEXTS, crash({}, { at: 'discard' })),
  script(
    [ONE, produceInto({ at: 'reply' }), READ, produceInto({ at: 'discard' }), READ],
    [produceInto({ at: 'append' }), ONE, produceInto({ at: 'append', later: 1 }), ONE, KILL],
  ),
];

const powerFailures = [
  script(
    ONE,
    POWER,
    READ,
    TEXTS,
    produceInto({ power: 'lost', at: 'reply' }),
    READ,
    produceInto({ at: 'fsync' }),
    READ,
    POWER,
  ),
  script(
    [torn('cut'), torn('flip-record'), torn('cut', 100), torn('cut', 0), torn('zeros', 0), torn('noise', 0)]
      .concat(torn('hole', 20), torn('flip-header', 0), torn('noise', 70))
      .flatMap((each) => [produceInto(each), READ, ONE]),
    [produceInto(torn('zeros'), { power: 'cut', at: 'discard' }), READ, ONE, POWER],
  ),
];

const groupCommit = [
  script(
    [measure('fsyncs'), POWER, READ, produce({ peek: true, crashes: [torn('lost')] }), READ],
    [produce({ batches: 5, peek: true, crashes: [{ power: 'lost', at: 'reply', later: 2 }] }), READ],
    [produce({ batches: 5, crashes: [torn('flip-record', 0)] }), READ, ONE, POWER],
  ),
];

const segments = [
  sized(measure('storage')),
  tiny(
    [produce({ batches: 5, records: 2 }), POWER, READ, ...TEXTS.flatMap((each) => [each, READ])],
    acrossRolls('create', ['cut', 'lost', 'zeros', 'flip-header', 'lost']),
    acrossRolls('discard', ['lost', 'lost', undefined]),
    [1, 2].flatMap((spared) => [produceInto({ ...torn('cut'), spared }), READ, produce({ batches: 3 }), READ]),
    [{ do: 'fill', rounds: 10, records: 2, peek: true }, KILL],
  ),
  // For segments of a fixed size.
  sized(
    ONE,
    fill(20, 47, { at: 'create', power: 'cut' }),
    fill(30, 53, { at: 'discard', power: 'lost' }),
    READ,
    { do: 'fill', rounds: 4, records: 51, peek: true },
    POWER,
  ),
];

const idempotence = [
  script(
    [UNCONFIRMED, RETRY, produce({ batches: 2, text: 'identical' }), produce({ producer: 2, records: 2 })],
    [1, 3].flatMap((producer) => [produce({ producer, batches: 3, records: 2, trouble: 'lost-request' }), RETRY]),
    [FIVE_UNCONFIRMED, POWER, RETRY, READ],
    [
      produce({ trouble: 'sent-twice' }),
      produce({ trouble: 'sent-twice', crashes: [{ power: 'lost', at: 'reply' }] }),
      READ,
    ],
    [produceInto({ at: 'fsync' }), RETRY, POWER],
  ),
  script(
    ONE,
    [{ at: 'append' } as const, torn('cut', 60), { ...torn('lost'), later: 1 }, { ...torn('lost'), spared: 2 }]
      .concat(torn('flip-header', 100))
      .flatMap((each) => [produceInto(each), RETRY, READ]),
  ),
  tiny(FIVE_UNCONFIRMED, fill(6, 1), POWER, fill(6, 1), KILL, RETRY),
  sized(FIVE_UNCONFIRMED, measure('storage'), RETRY, measure('fsyncs')),
];

const partitionsAndGroups = [
  tiny(
    [
      produce({ partitions: [0, 1] }),
      READ,
      ROUTE,
      produce({ partitions: [10, 1], batches: 2, trouble: 'lost-response' }),
    ],
    [POWER, ROUTE, READ, produce({ partitions: [1], batches: 5, records: 5 }), fill(4, 1), RETRY, KILL],
  ),
  script(
    [JOIN, commit(5), JOIN, READ, commit(9), commit(12, { generation: 'old' }), commit(13, { generation: 'unknown' })],
    [commit(7, { partition: 10 }), ...GROUPS.map((group, at) => commit(at + 40, { group })), READ],
    [commit(0), POWER, READ, JOIN, POWER, commit(3, { generation: 'old' }), commit(14), JOIN],
    [commit(20, { peek: true, crashes: [{ power: 'lost', at: 'reply' }] }), READ],
    [commit(30, { crashes: [{ at: 'fsync' }] }), READ, POWER],
  ),
  script(
    [
      commit(10),
      commit(200, { crashes: [torn('flip-header', 100)] }),
      READ,
      commit(300, { crashes: [torn('cut', 90)] }),
    ],
    [READ, commit(400), { do: 'join', crashes: [{ power: 'lost', at: 'reply' }] }, READ, JOIN],
    [commit(500, { rounds: 300, crashes: [{ power: 'cut', at: 'discard' }] }), READ, JOIN],
  ),
];

const replication = [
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
  ...[HEAL, { do: 'elect' } as const, READ, produce({ producer: 9 })],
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

const epochs = [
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

export const SCRIPTS: readonly (readonly Script[])[] = [
  produceAndFetch,
  kills,
  powerFailures,
  groupCommit,
  segments,
  idempotence,
  partitionsAndGroups,
  replication,
  epochs,
];
