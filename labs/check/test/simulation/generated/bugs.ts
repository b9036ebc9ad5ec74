/** The bugs, and the services that each fits. To find the code of one, search this directory for its name. */
import type { FaultKind } from '../../../service/faults/list.ts';
import { type Design, hasInbox, hasOutbox, type Stage, writesRows } from './designs.ts';

type Fits = (stage: Stage, design: Design) => boolean;

interface Definition {
  readonly fits: Fits;
  /** The kinds of fault that should trigger it. */
  readonly faults: readonly FaultKind[];
  /** It imitates a rejection, so its service needs a rule that rejects orders. */
  readonly rejects?: true;
}

const CRASHES = ['hold-then-kill', 'kill-before'] as const;
const ERRORS = ['dependency-error', 'server-error'] as const;
const LASTING_ERRORS = ['lasting-error', 'denied'] as const;
const FAILED_SENDS = ['nack', 'denied'] as const;
const BAD_RECORDS = ['poison', 'tombstone'] as const;
const OVERLAPS = ['slow-call', 'duplicate'] as const;
const REDELIVERIES = ['duplicate', 'kill-after'] as const;

const retriesInPlace = ({ onError }: Stage): boolean => onError !== 'exit' && onError !== 'redeliver';
/** The row of an order, or else its inbox row, records what a rule has decided. */
export const decides = (stage: Stage): boolean => hasInbox(stage) || ['row', 'forward', 'call'].includes(stage.work);
const retriesDecision = (stage: Stage): boolean => decides(stage) && retriesInPlace(stage);
const buffers = ({ loop, flushMs }: Stage): boolean => loop === 'pool' || flushMs > 0;
/** The first service of a pipeline passes none on. */
const getsBadRecords = ({ name }: Stage): boolean => name === 'billing';
/** On a queue, `each` acknowledges single messages. Any other commit covers the earlier messages too. */
const commitsRanges: Fits = ({ commit }, { broker }) => broker === 'log' || commit !== 'each';

const DEFINITIONS = {
  // Commits
  'commit-before-work': { fits: ({ commit }) => commit !== 'auto', faults: CRASHES },
  'auto-commit-of-buffer': { fits: (stage, { broker }) => broker === 'log' && buffers(stage), faults: CRASHES },
  'pool-commits-out-of-order': {
    fits: (stage, design) => stage.loop === 'pool' && commitsRanges(stage, design),
    faults: ['hold-then-kill', 'slow-call', 'hang'],
  },
  'commit-on-shutdown': {
    fits: (stage) => stage.isGraceful && buffers(stage),
    faults: ['sigterm', 'sigint', 'downtime'],
  },
  'commit-on-revocation': {
    fits: (stage, { broker }) => broker === 'log' && buffers(stage),
    faults: ['join', 'leave', 'evict'],
  },
  /** It commits a bad record on arrival, and then exits because a message before it fails. */
  'bad-record-commits-past-failure': {
    fits: (stage) => getsBadRecords(stage) && stage.onError === 'exit' && stage.commit === 'batch',
    faults: [...BAD_RECORDS, 'lasting-error'],
  },

  // Errors
  'swallowed-error': { fits: () => true, faults: ['dependency-error', ...FAILED_SENDS] },
  'gives-up-retrying': { fits: ({ onError }) => onError === 'retry', faults: LASTING_ERRORS },
  'drops-on-missing-table': { fits: writesRows, faults: ['lasting-error'] },
  'drops-rest-after-error': {
    fits: ({ loop, onError }) => loop === 'groups' && onError === 'dead-letter',
    faults: LASTING_ERRORS,
  },
  'drops-rest-after-bad-record': {
    fits: (stage) => getsBadRecords(stage) && stage.loop !== 'pool',
    faults: BAD_RECORDS,
  },
  'ignores-http-status': { fits: ({ work }) => work === 'call', faults: ERRORS },
  'unawaited-send': {
    fits: ({ work }) => work === 'forward' || work === 'pending',
    faults: ['hold-then-kill', ...FAILED_SENDS],
  },
  'sweeper-deletes-first': { fits: ({ onError }) => onError === 'retry-table', faults: ['outage', 'lasting-error'] },

  // Deduplication
  'no-deduplication': { fits: hasInbox, faults: REDELIVERIES },
  'inbox-before-work': { fits: hasInbox, faults: ['dependency-error', 'kill-before'] },
  'inbox-after-work': { fits: hasInbox, faults: ['dependency-error', 'kill-after'] },
  'check-then-insert': { fits: hasInbox, faults: ['duplicate', 'zombie'] },
  'publishes-only-new-rows': { fits: ({ work }) => work === 'pending', faults: ['lost-response', 'kill-after'] },

  // Outboxes
  'relay-marks-before-send': { fits: hasOutbox, faults: ['hold-then-kill', 'nack'] },
  'relay-ignores-failed-send': { fits: hasOutbox, faults: FAILED_SENDS },
  'failed-row-never-retried': { fits: (stage) => hasOutbox(stage) && stage.onSent === 'mark', faults: FAILED_SENDS },

  // Races that need no fault
  'lost-update': { fits: ({ work, concurrency }) => work === 'optimistic' && concurrency > 1, faults: OVERLAPS },
  'drops-conflict': { fits: ({ work, concurrency }) => work === 'optimistic' && concurrency > 1, faults: OVERLAPS },
  /** The handlers share the variable that says which row to update. */
  'column-left-unset': { fits: ({ work, concurrency }) => work === 'two-steps' && concurrency > 1, faults: OVERLAPS },
  /** The next service may update the row before it exists. */
  'publishes-before-row': { fits: ({ work }) => work === 'pending', faults: OVERLAPS },

  // Writes on redelivery
  'refund-on-redelivery': { fits: hasInbox, faults: REDELIVERIES },
  /** It returns a unit to the stock. A service without a stock credits a wallet. */
  'credit-on-redelivery': { fits: hasInbox, faults: REDELIVERIES },

  // The rejection of a business rule, for an order that has only met a fault
  'rejects-on-error': { fits: retriesDecision, faults: [...ERRORS, 'lost-response'], rejects: true },
  'rejects-after-retries': { fits: retriesDecision, faults: ['lasting-error', 'outage'], rejects: true },
  'rejects-until-restart': { fits: retriesDecision, faults: ERRORS, rejects: true },
  'rejects-on-timeout': { fits: decides, faults: ['slow-call', 'hang'], rejects: true },
  'rejects-on-redelivery': { fits: decides, faults: [...REDELIVERIES, 'kill-before'], rejects: true },

  // Stuck until a restart
  'mutex-never-released': { fits: ({ onError }) => onError !== 'exit', faults: [...ERRORS, 'nack'] },
  'breaker-never-closes': { fits: retriesInPlace, faults: [...ERRORS, 'nack'] },

  // Stuck even after a restart
  'lock-row-never-released': { fits: (stage) => writesRows(stage) && stage.concurrency === 1, faults: CRASHES },
  'flag-row-never-cleared': { fits: (stage) => writesRows(stage) && retriesInPlace(stage), faults: ERRORS },
} satisfies Record<string, Definition>;

export type Bug = keyof typeof DEFINITIONS;
export const BUGS = Object.keys(DEFINITIONS) as Bug[];

/** A service that may have a bug. */
export interface Variant extends Stage {
  readonly bug?: Bug;
}

/** One design for each service that the bug fits. None promises an order, which the oracle does not check. */
export function withBug(design: Design, bug: Bug): Design<Variant>[] {
  const { stages } = design;
  const changes = { bug, ...(bug === 'auto-commit-of-buffer' && { commit: 'auto' as const }) };
  return stages.flatMap((stage, at) =>
    DEFINITIONS[bug].fits(stage, design)
      ? { ...design, isOrdered: false, stages: stages.with(at, { ...stage, ...changes }) }
      : [],
  );
}

/** Whether its inbox rows are missing, or written outside the transaction of the work. */
export function breaksInbox({ bug }: Variant): boolean {
  return bug === 'no-deduplication' || bug === 'inbox-before-work' || bug === 'inbox-after-work';
}

export function imitatesRejection({ bug }: Pick<Variant, 'bug'>): boolean {
  return bug !== undefined && 'rejects' in DEFINITIONS[bug];
}

export function faultsFor(bug: Bug): readonly string[] {
  return DEFINITIONS[bug].faults;
}

export function bugOf({ stages }: Design<Variant>): Bug | undefined {
  return stages.find(({ bug }) => bug !== undefined)?.bug;
}
