/**
 * A plan is a list of steps: requests, faults and decisions of the controller. Every run ends by healing, retrying and
 * reading everything.
 *
 * Invariant: any sublist of steps is a fair plan, because the run skips a step that the stage's text does not allow.
 * Replay tokens contain plans, so a released field keeps its meaning.
 */
import * as v from 'valibot';

export const NODES = ['n1', 'n2', 'n3'] as const;
export type NodeName = (typeof NODES)[number];

/** A producer can retry this many of its last batches. */
export const IN_FLIGHT_MAX = 5;

/** `sent-twice` repeats each batch at once, and `sent-again` all of them after the last. */
export const TROUBLES = ['lost-response', 'lost-request', 'sent-twice', 'sent-again'] as const;

export const DAMAGES = ['lost', 'cut', 'zeros', 'hole', 'noise', 'flip-record', 'flip-header'] as const;
/** `write` is any command with an effect. `discard` is a truncation, a rename or a deletion. */
export const MOMENTS = ['write', 'append', 'fsync', 'create', 'discard', 'reply', 'send'] as const;

const between = (min: number, max: number) => v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
const listOf = <Item extends v.GenericSchema>(item: Item, max: number) => v.pipe(v.array(item), v.maxLength(max));
const node = v.picklist(NODES);
const count = between(0, 2 ** 32);
const partition = between(0, 1000);
const group = v.pipe(v.string(), v.maxLength(200));

const crash = v.object({
  /** What a power failure does to unflushed bytes. Without it, the process is killed. */
  power: v.optional(v.picklist(DAMAGES)),
  /** Where in those bytes. Default: the middle. */
  percent: v.optional(between(0, 100)),
  /** A bit for each file with unflushed bytes, by name, that keeps them all. */
  spared: v.optional(between(0, 15)),
  /**
   * Before an fsync starts, before any `change` to the disk takes effect, or after one of the other commands. By
   * default, or if none occurs, at the end of the step.
   */
  at: v.optional(v.picklist([...MOMENTS, 'change'])),
  /** So many fsyncs or changes later. For the other moments, so many commands with an effect. */
  later: v.optional(count),
  /** It leads afterward, if it is eligible. In stage 8, the other two lose their disks for that. */
  leader: v.optional(node),
  /** They crash together, at a moment of the first. Default: the leader. */
  nodes: v.optional(v.pipe(listOf(node, NODES.length), v.nonEmpty())),
});
/** One after another, so the second can interrupt the recovery from the first. */
const crashes = v.optional(listOf(crash, 4));

const stepOf = <const Kind extends string, Fields extends v.ObjectEntries>(kind: Kind, fields: Fields) =>
  v.object({ do: v.literal(kind), ...fields, crashes });

const step = v.variant('do', [
  stepOf('produce', {
    /** Pipelined, to each of the partitions. */
    batches: v.optional(between(1, IN_FLIGHT_MAX)),
    records: v.optional(between(1, 1000)),
    partitions: v.optional(listOf(partition, 4)),
    producer: v.optional(between(1, 99)),
    /** Without a producer and a sequence, as before stage 6. */
    anonymous: v.optional(v.literal(true)),
    text: v.optional(v.picklist(['awkward', 'large', 'sized', 'bare', 'identical'])),
    /** Which of the awkward or bare texts comes first. */
    variant: v.optional(between(0, 99)),
    trouble: v.optional(v.picklist(TROUBLES)),
    /** A fetch follows without waiting for the acknowledgements. `widely` adds fetches at the edges of the log. */
    peek: v.optional(v.union([v.literal(true), v.literal('widely')])),
    to: v.optional(node),
  }),
  /** The unconfirmed batches, or with `confirmed` all that a producer may retry. */
  stepOf('retry', { confirmed: v.optional(v.literal(true)) }),
  /** As the first step, its crashes can strike while the program sets up its empty disk. */
  stepOf('start', {}),
  stepOf('crash', {}),
  stepOf('read', {}),
  /** Produces until a crash ends it. */
  stepOf('fill', {
    rounds: between(1, 100),
    records: v.optional(between(1, 100)),
    peek: v.optional(v.literal(true)),
  }),
  stepOf('measure', { cost: v.picklist(['fsyncs', 'storage', 'restarts', 'network']) }),
  stepOf('route', {}),
  /** With `twice`, two consumers join at once. */
  stepOf('join', { group: v.optional(group), twice: v.optional(v.literal(true)) }),
  stepOf('commit', {
    group: v.optional(group),
    partition: v.optional(partition),
    offset: between(0, 1_000_000),
    /** Commits ascending offsets, until a crash ends it. */
    rounds: v.optional(between(1, 2000)),
    generation: v.optional(v.picklist(['old', 'unknown'])),
    peek: v.optional(v.literal(true)),
  }),
  /** Its messages are lost, or arrive at the next `heal`. */
  stepOf('isolate', {
    node,
    only: v.optional(v.picklist(['in', 'out'])),
    delayed: v.optional(v.literal(true)),
    /** Only from its next append on, so a batch reaches it and the acknowledgement is cut off. */
    afterAppend: v.optional(v.literal(true)),
  }),
  /** The delayed messages arrive in order, unless they are reversed, or held for the next `heal`. */
  stepOf('heal', { delayed: v.optional(v.picklist(['reversed', 'held'])) }),
  stepOf('wait', { ms: v.optional(between(1, 2000)) }),
  /**
   * One message of a link is lost, unless a `release` follows. If the link `stalls`, so are the next ones, until the
   * next role, `heal` or `release`.
   */
  stepOf('hold', { from: node, to: node, later: v.optional(count), stalls: v.optional(v.literal(true)) }),
  stepOf('release', {}),
  /** The nodes that are left out keep their old role. */
  stepOf('elect', { leader: v.optional(node), without: v.optional(listOf(node, 2)) }),
  /** These machines return with empty disks. */
  stepOf('replace', { nodes: listOf(node, 2) }),
]);

export const PLAN = v.object({
  stage: between(1, 9),
  /** Determines the contents of records and of garbage. */
  seed: between(0, 2 ** 32),
  retention: v.optional(between(8, 1_000_000)),
  /** How long to wait for something that is allowed not to happen. */
  patienceMs: v.optional(between(1, 2000)),
  /** Reads use fewer fetches, and those of the last steps are skipped if no record or crash is new. */
  brief: v.optional(v.literal(true)),
  steps: listOf(step, 200),
});

export type Crash = v.InferOutput<typeof crash>;
export type Step = v.InferOutput<typeof step>;
export type StepOf<Kind extends Step['do']> = Extract<Step, { do: Kind }>;
export type Plan = v.InferOutput<typeof PLAN>;
export type Script = Omit<Plan, 'stage' | 'seed'>;

/** They follow every plan. The first read comes before the retries, which would write a lost record again. */
export const LAST_STEPS: readonly Step[] = [
  { do: 'heal' },
  { do: 'elect' },
  { do: 'read' },
  { do: 'retry' },
  { do: 'retry', confirmed: true },
  { do: 'read' },
];
