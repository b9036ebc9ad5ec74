/**
 * Chooses the hint that fits a failure best. It is a likely cause, not a verdict.
 *
 * Invariants: the choice never depends on the plan's steps. A hint can be from an earlier stage, but not a later one.
 */
import type { Failure } from '../grade/run.ts';
import { SINCE } from '../host/stages.ts';
import { Facts } from './facts.ts';

/** The hints of each stage, as in its text. The first is the stage's main idea. */
export const HINTS = [
  ['list', 'offset', 'slice', 'trace'],
  ['append', 'framing', 'one-append', 'no-rewrite', 'disk'],
  ['fsync', 'checksum', 'torn-tail', 'recovery-fsync'],
  ['group', 'timer', 'flushed-offset'],
  ['segments', 'index', 'roll', 'leftover', 'retention', 'delete-order'],
  ['five-batches', 'sequence-in-batch', 'snapshot', 'next-sequence', 'retry-waits'],
  ['partitions', 'route', 'group-log', 'generation', 'last-commit'],
  ['pull', 'watermark', 'whole-batches', 'log-end', 'fetch-watermark', 'not-leader', 'resend', 'traffic'],
  ['fence', 'diverge', 'ask-first', 'truncate', 'rebuild', 'waiting'],
] as const;
type Hint = (typeof HINTS)[number][number];
/** The best one comes first. */
type Candidates = Generator<Hint, void>;
type Observed = Pick<Failure, 'kind' | 'reason' | 'timeline'>;

const CRASHES = ['kill', 'power', 'replace'] as const;

/** For a failure whose timeline suggests nothing more specific. */
const BY_KIND: Partial<Record<Failure['kind'], readonly Hint[]>> = {
  'too-long': ['log-end', 'partitions', 'offset'],
  overwritten: ['diverge', 'log-end', 'offset'],
  reordered: ['log-end', 'next-sequence', 'offset'],
  duplicate: ['five-batches', 'offset'],
  lost: ['resend', 'partitions', 'segments', 'append'],
  premature: ['watermark', 'group'],
  corrupt: ['framing'],
  'over-max': ['slice'],
  'out-of-range': ['slice'],
  'empty-fetch': ['index', 'slice'],
  'outside-disk': ['disk'],
  'no-reply': ['resend', 'timer', 'trace'],
  'event-flood': ['traffic', 'timer'],
  fsyncs: ['group'],
  latency: ['timer'],
  'disk-bytes': ['segments'],
  files: ['segments'],
  'recovery-bytes': ['snapshot', 'segments'],
  'appended-bytes': ['no-rewrite'],
  'fetch-bytes': ['index'],
  'deleted-early': ['retention', 'slice'],
  'wrong-partition': ['partitions'],
  'unstable-route': ['route'],
  'route-range': ['route'],
  'unused-partition': ['route'],
  'reused-generation': ['generation'],
  'wrong-committed': ['last-commit'],
  'sent-bytes': ['traffic'],
};

export function hintFor(stage: number, failure: Observed): Hint {
  const { kind, reason, timeline } = failure;
  const facts = new Facts(timeline, 'records' in reason ? reason.records?.[0] : undefined);
  const known: readonly Hint[] = HINTS.slice(0, stage).flat();
  const candidates = [...fromTimeline(stage, failure, facts), ...(BY_KIND[kind] ?? [])];
  return candidates.find((hint) => known.includes(hint)) ?? ('cause' in reason ? 'trace' : HINTS[stage - 1]![0]);
}

function* fromTimeline(stage: number, { kind, reason }: Observed, facts: Facts): Candidates {
  if ('error' in reason) return yield* wrongError(kind, reason, facts);
  switch (kind) {
    case 'lost':
    case 'premature':
    case 'overwritten':
    case 'empty-fetch':
      if (kind === 'overwritten') yield* divergence(facts);
      if (kind === 'premature' || facts.has([...CRASHES, 'role'])) yield* earlyPromise(stage, facts);
      if (kind === 'lost') yield* removal(stage, facts);
      if (kind !== 'premature' && stage < SINCE.replication) yield* damage(kind, facts);
      return;
    case 'exit':
    case 'corrupt':
      yield* damage(kind, facts);
      if (facts.unflushedFiles('power').length > 0) yield 'checksum';
      if (
        stage < SINCE.fsync &&
        facts
          .all(['kill'])
          .some((each) => facts.all(['append', 'acknowledge'], { before: each }).at(-1)?.kind === 'append')
      )
        yield 'one-append';
      if (stage < SINCE.fsync && 'event' in reason && reason.event === 'recover' && facts.has(['read']))
        yield 'framing';
      return;
    case 'duplicate':
      if (facts.all(['produce'], { record: facts.record }).length > 1) yield* producerState(facts);
      else yield* ['log-end', 'index', 'offset'] as const;
      return;
    case 'reused-generation':
    case 'wrong-committed':
      return yield* groupState(kind, facts);
    case 'no-reply':
      if (!facts.has(['hold']) && facts.truncations().length > 0) yield 'truncate';
      return;
    case 'fsyncs':
      if (facts.all(['fsync']).length < facts.all(['acknowledge']).length) yield 'timer';
      return;
    case 'disk-bytes':
      if (facts.segments().size > 1) yield 'retention';
  }
}

function* wrongError(
  kind: Failure['kind'],
  { request, error }: { request: string; error: string },
  facts: Facts,
): Candidates {
  if (error === 'NOT_LEADER') yield 'not-leader';
  else if (request === 'route') yield 'route';
  else if (request === 'committed') yield 'last-commit';
  else if (request === 'join' || request === 'commit')
    yield kind === 'unexpected-error' && facts.has(CRASHES) ? 'group-log' : 'generation';
  else if (error === 'OUT_OF_ORDER_SEQUENCE') {
    if (kind === 'unexpected-error') {
      yield* producerState(facts);
      const record = facts.all(['acknowledge']).at(-1)?.records?.[0];
      if (facts.all(['acknowledge'], { record }).some(({ reply }) => reply.error === undefined)) yield 'five-batches';
    }
    yield 'next-sequence';
  }
}

/** The record was acknowledged or returned before it was safe. */
function* earlyPromise(stage: number, facts: Facts): Candidates {
  const { promise, record } = facts;
  if (promise === undefined) return;
  const until = { node: promise.node, before: promise };
  const write = facts.unflushedWrite(promise);
  const role = facts.all(['role'], { before: promise }).at(-1);
  const lacks = (node: string): boolean => facts.writes({ node, before: promise }).length === 0;
  if (write === undefined && ![promise.node, ...(role?.followers ?? [])].some(lacks)) return;
  if (write && facts.has(['kill'], { node: write.node, after: write, before: promise })) yield 'recovery-fsync';
  if (role && role.leader !== promise.node) yield 'fence';
  if (write && !role && [...facts.segments({ ...until, after: write })].some((file) => file !== write.file))
    yield 'roll';
  if (promise.kind === 'call') yield* ['fetch-watermark', 'flushed-offset'] as const;
  const request = facts.all(['produce'], { ...until, record }).at(-1);
  if (request?.isRetry && !facts.has(['message'], { ...until, after: request })) yield 'retry-waits';
  if (role) yield facts.has(['message']) ? 'watermark' : 'pull';
  if (write === undefined) yield 'append';
  else if (stage >= SINCE.fsync) yield* ['group', 'fsync'] as const;
}

/** The program itself can have removed a record that it had promised. */
function* removal(stage: number, facts: Facts): Candidates {
  const cuts = facts.truncations({ after: facts.promise });
  if (cuts.length === 0) return;
  if (stage < SINCE.replication) return yield facts.has(CRASHES, { before: cuts[0] }) ? 'framing' : 'no-rewrite';
  // A node's later truncations can be repairs of its first.
  const firsts = cuts.filter((cut) => cut === cuts.find(({ node }) => node === cut.node));
  if (firsts.some((cut) => facts.messageBehind(cut) === undefined)) yield 'ask-first';
  if (facts.has(['hold']) || cuts.some((cut) => facts.messageBehind(cut)?.lateFrom !== undefined)) yield 'fence';
  yield 'truncate';
}

/** A crash left files that recovery did not cope with. */
function* damage(kind: Failure['kind'], facts: Facts): Candidates {
  const segments = facts.segments();
  const isAuxiliary = (file: string): boolean => segments.size > 0 && !segments.has(file);
  const torn = facts.appendsToRemains('power');
  if ([...torn, ...facts.appendsToRemains('kill')].some(({ file }) => isAuxiliary(file))) yield 'leftover';
  for (const { crash, file } of facts.unflushedFiles('power')) {
    const until = { node: crash.node, before: crash };
    const after = facts.all(['append'], { ...until, file: file.name }).at(-1);
    if (facts.segments({ ...until, after }).size > 0) yield 'roll';
  }
  if (torn.some((after) => facts.has(CRASHES, { after }))) yield 'torn-tail';
  if (kind !== 'lost' && facts.all(['kill', 'power']).some((crash) => facts.previous(crash)?.kind === 'delete'))
    yield 'delete-order';
}

/** Two records got one offset, and the last reply revealed it. */
function* divergence(facts: Facts): Candidates {
  if (facts.hasRepeatedCopy) yield 'log-end';
  const last = facts.all(['acknowledge', 'call']).at(-1);
  if (last?.kind === 'acknowledge') {
    const { node, records } = last;
    const requests = facts.all(['produce'], { node, record: records?.[0] });
    if (facts.truncations({ node, after: requests.at(-1) }).length > 0) yield 'waiting';
    if (facts.truncations({ node, after: requests[0] }).length > 0) yield 'rebuild';
  }
  yield 'diverge';
}

/** The program did not know a producer's earlier batches. */
function* producerState(facts: Facts): Candidates {
  const node = facts.all(['acknowledge']).at(-1)?.node;
  if (facts.truncations({ node }).length > 0) yield 'rebuild';
  if (new Set(facts.all(['role']).map(({ leader }) => leader)).size > 1) yield 'whole-batches';
  const crash = facts.all(CRASHES, { after: facts.writes()[0] }).at(-1);
  if (crash !== undefined) yield facts.segments({ before: crash }).size > 1 ? 'snapshot' : 'sequence-in-batch';
}

function* groupState(kind: Failure['kind'], facts: Facts): Candidates {
  if (!facts.has(CRASHES)) return;
  const offsets = facts.all(['call']).flatMap(({ request }) => (request.type === 'commit' ? request.offset : []));
  const wasLowered = kind === 'wrong-committed' && offsets.some((offset, at) => offset < (offsets[at - 1] ?? 0));
  if (!wasLowered || !facts.has(['append']) || facts.unflushedFiles('power').length > 0) yield 'group-log';
}
