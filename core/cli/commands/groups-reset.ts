import type { Admin } from '../../client/admin/admin.ts';
import { planReset, type ResetTarget, resetGroup } from '../../client/admin/group-reset.ts';
import { keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { note, say } from '../kit/output.ts';
import { type Cell, sayRows } from '../kit/rows.ts';
import { readText } from '../kit/text-file.ts';
import { durationOf, timeOf } from '../values/datetime.ts';

/** `mqlab groups --reset-offsets`. */
export interface ResetFlags {
  readonly topic?: readonly string[];
  readonly allTopics?: boolean;
  readonly toEarliest?: boolean;
  readonly toLatest?: boolean;
  readonly toCurrent?: boolean;
  readonly toDatetime?: string;
  readonly byDuration?: string;
  readonly toOffset?: string;
  readonly shiftBy?: string;
  readonly fromFile?: string;
  readonly dryRun?: boolean;
  readonly execute?: boolean;
  readonly export?: boolean;
  readonly json?: boolean;
}

interface FileLine extends TopicPartition {
  /** Null if the file is for a single group and has no group column. */
  readonly groupId: string | null;
  readonly offset: number;
}

type ResetPlan =
  Exclude<ResetTarget, { readonly kind: 'each' }> | { readonly kind: 'file'; readonly lines: readonly FileLine[] };

export function resetPlanOf(options: ResetFlags): ResetPlan {
  const plan = kindOf(options);
  if (options.topic === undefined && !options.allTopics && plan.kind !== 'file')
    throw new UsageError('--topic or --all-topics is required');
  return plan;
}

function kindOf(options: ResetFlags): ResetPlan {
  if (options.toEarliest) return { kind: 'earliest' };
  if (options.toLatest) return { kind: 'latest' };
  if (options.toCurrent) return { kind: 'current' };
  if (options.toOffset !== undefined)
    return { kind: 'offset', offset: wholeNumber('--to-offset', options.toOffset, 0) };
  if (options.shiftBy !== undefined)
    return { kind: 'shift', by: wholeNumber('--shift-by', options.shiftBy, Number.MIN_SAFE_INTEGER) };
  if (options.toDatetime !== undefined) return { kind: 'time', timestamp: timeOf('--to-datetime', options.toDatetime) };
  if (options.byDuration !== undefined)
    return { kind: 'time', timestamp: Date.now() - durationOf('--by-duration', options.byDuration) };
  if (options.fromFile !== undefined) return { kind: 'file', lines: linesOf(options.fromFile) };
  throw new UsageError(
    'one of --to-earliest, --to-latest, --to-current, --to-datetime, --by-duration, --to-offset, --shift-by, --from-file is required',
  );
}

/** Parses lines of `[group,]topic,partition,offset`. */
function linesOf(path: string): FileLine[] {
  const lines = readText('--from-file', path)
    .split(/\r?\n/)
    .map((line) => line.trim());
  return lines.flatMap((line, i) => {
    if (line === '') return [];
    const cells = line.split(/[,;\t]/).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
    const [offset, partition, topic, groupId = null] = cells.toReversed();
    const isSound = (cells.length === 3 || cells.length === 4) && /^\d+$/.test(offset!) && /^\d+$/.test(partition!);
    if (!isSound) throw new UsageError(`--from-file ${path}, line ${i + 1}: expected [GROUP,]TOPIC,PARTITION,OFFSET`);
    return [{ groupId, topic: topic!, partition: Number(partition), offset: Number(offset) }];
  });
}

export async function resetOffsets(
  admin: Admin,
  groupIds: readonly string[],
  plan: ResetPlan,
  options: ResetFlags,
): Promise<void> {
  const rows: Cell[][] = [];
  const named = plan.kind === 'file' || options.allTopics ? null : await partitionsOf(admin, options.topic!);
  for (const groupId of groupIds) {
    const reset =
      plan.kind === 'file' ? await planFile(admin, groupId, plan.lines) : await planReset(admin, groupId, plan, named);
    for (const { outside, ...place } of reset.moves) {
      if (outside !== undefined)
        note(`${keyOf(place)}: offset ${outside.wanted} is out of range (${outside.first} to ${outside.last})`);
    }
    if (options.execute) await resetGroup(admin, reset);
    rows.push(...reset.moves.map((each) => [groupId, each.topic, each.partition, each.current, each.offset]));
  }
  if (options.export) {
    const isOne = groupIds.length === 1;
    for (const [groupId, topic, partition, , offset] of rows)
      say([...(isOne ? [] : [groupId]), topic, partition, offset].join(','));
  } else {
    const head = ['GROUP', 'TOPIC', 'PARTITION', 'OLD-OFFSET', 'NEW-OFFSET'];
    sayRows(options.json, head, rows, `No offsets to reset for ${groupIds.join(', ')}.`);
  }
  if (!options.execute && !options.json && !options.dryRun)
    note('dry run: nothing was changed; add --execute to apply');
}

function planFile(admin: Admin, groupId: string, lines: readonly FileLine[]) {
  const own = lines.filter((line) => (line.groupId ?? groupId) === groupId);
  const offsets = new Map(own.map((line) => [keyOf(line), line.offset]));
  return planReset(admin, groupId, { kind: 'each', offsets }, own);
}

/** Resolves `NAME` and `NAME:PARTITION,PARTITION…` to partitions. */
async function partitionsOf(admin: Admin, named: readonly string[]): Promise<readonly TopicPartition[]> {
  const places = new Map<string, TopicPartition>();
  for (const given of named) {
    const match = /^([^:]+)(?::(\d+(?:,\d+)*))?$/.exec(given);
    if (match === null) throw new UsageError(`--topic ${given}: expected NAME or NAME:PARTITION,PARTITION…`);
    const [topic] = await admin.describeTopics([match[1]!]);
    const { name, partitions } = topic!;
    for (const partition of match[2]?.split(',').map(Number) ?? partitions.map((each) => each.index)) {
      if (partition >= partitions.length)
        throw new UsageError(`--topic ${given}: ${name} has partitions 0 to ${partitions.length - 1}`);
      places.set(keyOf({ topic: name, partition }), { topic: name, partition });
    }
  }
  return [...places.values()];
}
