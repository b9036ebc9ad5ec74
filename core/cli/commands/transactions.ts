import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import {
  type ActiveProducer,
  describeProducers,
  fenceProducer,
  type TransactionDescription,
} from '../../client/admin/transactions.ts';
import type { TopicPartition } from '../../client/consumer/topic-partition.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, type Flag, flag } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { table } from '../kit/table.ts';

/** `mqlab transactions`: the counterpart of kafka-transactions. */
interface Common extends ClientFlags {
  readonly json?: boolean;
}

type Cell = string | number | null;

/** The default `transaction.max.timeout.ms`. The coordinator would have aborted an older transaction. */
const HANGING_MINUTES = 15;

export function transactionsCommand(): Command {
  const common = () => [...serverFlags(), jsonFlag('row')];
  const transactions = command({
    name: 'transactions',
    about: 'List and describe transactions, and abort hanging ones',
    examples: [
      'mqlab transactions --bootstrap-server localhost:9092 list',
      'mqlab transactions --bootstrap-server localhost:9092 find-hanging --topic orders',
    ],
    flags: common(),
  });
  const add = <F extends Common>(
    name: string,
    about: string,
    flags: readonly Flag[],
    action: (admin: Admin, flags: F) => Promise<void>,
    check: (flags: F) => void = () => {},
  ): void => {
    const made = command({ name, about, flags: [...common(), ...flags] });
    made.action(async () => {
      const given = made.opts<F>();
      check(given);
      await withAdmin('transactions', given, (admin) => action(admin, given));
    });
    transactions.addCommand(made);
  };
  const place = (about: string) => [flag('--topic <name>', about), flag('--partition <n>', 'Partition number')];
  const broker = flag('--broker-id <id>', 'Query the replica on this broker (default: the leader)');

  add<ListFlags>(
    'list',
    'List transactional IDs and their states',
    [
      flag('--duration-filter <ms>', 'List only transactions open for longer than this many milliseconds'),
      flag('--transactional-id-pattern <re2>', 'List only transactional IDs that match this regular expression'),
    ],
    list,
  );
  const id = () => flag('--transactional-id <id>', 'Transactional ID');
  const hasId = (flags: IdFlags) => void needed('--transactional-id', flags.transactionalId);
  add<IdFlags>('describe', 'Describe the transaction state of a transactional ID', [id()], describe, hasId);
  add<PlaceFlags>(
    'describe-producers',
    'List the active producers of a partition',
    [...place('Topic of the partition'), broker],
    producers,
    placeOf,
  );
  add<HangingFlags>(
    'find-hanging',
    'Find open transactions that their coordinator no longer tracks',
    [
      flag('--topic <name>', 'Search only this topic (default: all)'),
      flag('--partition <n>', 'Search only this partition').with('--topic'),
      flag('--broker-id <id>', 'Search only the replicas on this broker'),
      flag(
        '--max-transaction-timeout <minutes>',
        'Report only transactions idle for longer than this many minutes',
      ).default(String(HANGING_MINUTES)),
    ],
    findHanging,
  );
  const byProducer = ['--producer-id', '--producer-epoch', '--coordinator-epoch'];
  add<AbortFlags>(
    'abort',
    'Abort a hanging transaction',
    [
      ...place('Topic of the partition'),
      flag('--start-offset <offset>', 'First offset of the transaction, as shown by find-hanging').not(...byProducer),
      flag('--producer-id <id>', 'Producer ID, instead of --start-offset, for brokers before Kafka 3.0').with(
        '--producer-epoch',
      ),
      flag('--producer-epoch <n>', 'Producer epoch').with('--producer-id'),
      flag('--coordinator-epoch <n>', 'Coordinator epoch').with('--producer-id'),
    ],
    abort,
    placeOf,
  );
  add<IdFlags>(
    'force-terminate',
    'Abort the open transaction of a transactional ID and fence its producer',
    [id().also('--transactionalId')],
    terminate,
    hasId,
  );
  transactions.commands.at(-1)!.alias('forceTerminateTransaction');
  return transactions;
}

interface ListFlags extends Common {
  readonly durationFilter?: string;
  readonly transactionalIdPattern?: string;
}

interface IdFlags extends Common {
  readonly transactionalId?: string;
}

interface PlaceFlags extends Common {
  readonly topic?: string;
  readonly partition?: string;
  readonly brokerId?: string;
}

interface HangingFlags extends PlaceFlags {
  readonly maxTransactionTimeout: string;
}

interface AbortFlags extends PlaceFlags {
  readonly startOffset?: string;
  readonly producerId?: string;
  readonly producerEpoch?: string;
  readonly coordinatorEpoch?: string;
}

function needed(flag: string, value: string | undefined): string {
  if (value === undefined) throw new UsageError(`${flag} is required`);
  return value;
}

function placeOf({ topic, partition }: PlaceFlags): TopicPartition {
  return {
    topic: needed('--topic', topic),
    partition: wholeNumber('--partition', needed('--partition', partition), 0),
  };
}

function show(common: Common, names: readonly string[], rows: readonly (readonly Cell[])[], empty: string): void {
  if (common.json) {
    for (const row of rows) sayJson(Object.fromEntries(names.map((name, i) => [name, row[i] ?? null])));
  } else {
    const heads = names.map((name) => name.replace(/[A-Z]/g, (letter) => `-${letter}`).toUpperCase());
    say(rows.length === 0 ? empty : table(heads, rows));
  }
}

async function list(admin: Admin, flags: ListFlags): Promise<void> {
  const { durationFilter, transactionalIdPattern: pattern } = flags;
  const found = await admin.listTransactions({
    ...(durationFilter === undefined ? {} : { longerThanMs: wholeNumber('--duration-filter', durationFilter, 0) }),
    ...(pattern === undefined ? {} : { pattern }),
  });
  const rows = found.map((each) => [each.transactionalId, each.coordinator, each.producerId, each.state]);
  show(flags, ['transactionalId', 'coordinator', 'producerId', 'state'], rows, 'No transactions found.');
}

async function describe(admin: Admin, flags: IdFlags): Promise<void> {
  const found = await admin.describeTransaction(flags.transactionalId!);
  const isOpen = found.startTimeMs >= 0;
  const names = ['coordinator', 'transactionalId', 'producerId', 'producerEpoch', 'state', 'timeoutMs'];
  const row: Cell[] = [
    found.coordinator,
    found.transactionalId,
    found.producerId,
    found.producerEpoch,
    found.state,
    found.timeoutMs,
    isOpen ? new Date(found.startTimeMs).toISOString() : null,
    isOpen ? Date.now() - found.startTimeMs : null,
    found.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(' ') || null,
  ];
  show(flags, [...names, 'startTime', 'durationMs', 'partitions'], [row], '');
}

async function producers(admin: Admin, flags: PlaceFlags): Promise<void> {
  const place = placeOf(flags);
  const found = await producersOf(admin, place, flags);
  const known = (value: number): Cell => (value < 0 ? null : value);
  const rows = found.map((each) => [
    each.producerId,
    each.producerEpoch,
    known(each.coordinatorEpoch),
    known(each.lastSequence),
    each.lastTimestamp < 0 ? null : new Date(each.lastTimestamp).toISOString(),
    known(each.transactionStartOffset),
  ]);
  const names = ['producerId', 'producerEpoch', 'coordinatorEpoch', 'lastSequence', 'lastTime', 'transactionStart'];
  show(flags, names, rows, `No active producers in ${place.topic}-${place.partition}.`);
}

/** Queries the leader, or the replica given by `--broker-id`. */
function producersOf(
  admin: Admin,
  place: TopicPartition,
  { brokerId }: PlaceFlags,
): Promise<readonly ActiveProducer[]> {
  if (brokerId === undefined) return admin.describeProducers(place);
  return describeProducers(admin.calls, place, wholeNumber('--broker-id', brokerId, 0));
}

interface Hanging extends TopicPartition {
  readonly producer: ActiveProducer;
}

async function findHanging(admin: Admin, flags: HangingFlags): Promise<void> {
  const longerThanMs = wholeNumber('--max-transaction-timeout', flags.maxTransactionTimeout, 0) * 60_000;
  const only = flags.partition === undefined ? undefined : placeOf(flags).partition;
  const topics = await admin.describeTopics(flags.topic === undefined ? null : [flags.topic]);
  const coordinated = await openTransactions(admin);
  const hanging: Hanging[] = [];
  for (const { name, partitions } of topics) {
    for (const { index, replicas } of partitions) {
      if (only !== undefined && index !== only) continue;
      if (flags.brokerId !== undefined && !replicas.includes(Number(flags.brokerId))) continue;
      const place = { topic: name, partition: index };
      for (const producer of await producersOf(admin, place, flags)) {
        if (producer.transactionStartOffset < 0 || Date.now() - producer.lastTimestamp < longerThanMs) continue;
        const known = coordinated.get(producer.producerId);
        const isCoordinated =
          known?.producerEpoch === producer.producerEpoch &&
          known.partitions.some(({ topic, partition }) => topic === name && partition === index);
        if (!isCoordinated) hanging.push({ ...place, producer });
      }
    }
  }
  const rows = hanging.map(({ topic, partition, producer }) => [
    topic,
    partition,
    producer.producerId,
    producer.producerEpoch,
    producer.transactionStartOffset,
    new Date(producer.lastTimestamp).toISOString(),
  ]);
  const names = ['topic', 'partition', 'producerId', 'producerEpoch', 'startOffset', 'lastTime'];
  show(flags, names, rows, 'No hanging transactions found.');
}

/** Returns the transactions that the coordinators track, by producer ID. */
async function openTransactions(admin: Admin): Promise<ReadonlyMap<number, TransactionDescription>> {
  const open = new Map<number, TransactionDescription>();
  for (const { transactionalId, producerId } of await admin.listTransactions())
    open.set(producerId, await admin.describeTransaction(transactionalId));
  return open;
}

async function abort(admin: Admin, flags: AbortFlags): Promise<void> {
  const place = placeOf(flags);
  const name = `${place.topic}-${place.partition}`;
  if (flags.producerId !== undefined) {
    const producer = {
      producerId: wholeNumber('--producer-id', flags.producerId, 0),
      producerEpoch: wholeNumber('--producer-epoch', flags.producerEpoch!, 0),
      coordinatorEpoch: wholeNumber('--coordinator-epoch', needed('--coordinator-epoch', flags.coordinatorEpoch), -1),
    };
    await admin.abortTransaction(place, producer);
    if (flags.json) sayJson({ ...place, producerId: producer.producerId, aborted: true });
    else say(`Aborted the transaction of producer ${producer.producerId} in ${name}.`);
    return;
  }
  const startOffset = wholeNumber('--start-offset', needed('--start-offset', flags.startOffset), 0);
  const found = (await admin.describeProducers(place)).find((each) => each.transactionStartOffset === startOffset);
  if (found === undefined) throw new Error(`no open transaction starts at offset ${startOffset} of ${name}`);
  await admin.abortTransaction(place, found);
  if (flags.json) sayJson({ ...place, startOffset, producerId: found.producerId, aborted: true });
  else say(`Aborted the transaction of producer ${found.producerId} that started at offset ${startOffset} of ${name}.`);
}

async function terminate(admin: Admin, { transactionalId, json }: IdFlags): Promise<void> {
  await fenceProducer(admin.calls, transactionalId!);
  if (json) sayJson({ transactionalId, terminated: true });
  else say(`Aborted the transaction of ${transactionalId} and fenced its producer.`);
}
