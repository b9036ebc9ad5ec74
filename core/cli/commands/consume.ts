import type { Command } from 'commander';
import { clientTypesWithSetting } from '../../client/client-config.ts';
import type { Consumer } from '../../client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../client/consumer/fetched-partition.ts';
import { isProviderSetting } from '../../security/config-providers.ts';
import { oneOf, UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, clientSettings, jsonFlag, properties, serverFlags } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { note, write } from '../kit/output.ts';
import { readProperties } from '../kit/text-file.ts';
import { warnIfUnreachable } from '../kit/unreachable.ts';
import { pattern } from '../values/names.ts';
import { asJson, asLine, deserializersOf, type Format, formatterOf, PROPERTIES } from './consume-format.ts';
import { FollowedTopics } from './consume-topics.ts';

/**
 * `mqlab consume`: the counterpart of kafka-console-consumer. Prints one line per record.
 *
 * With `--group` it joins the group and commits offsets. Without it, it assigns itself all partitions, including those
 * added later, and commits nothing.
 */
const POLL_MS = 500;
/** Poll retries connection errors forever, so the command reports one that lasts this long. */
const WARN_AFTER_MS = 3_000;

interface Options extends ClientFlags {
  readonly topic?: string;
  readonly include?: string;
  readonly group?: string;
  readonly fromBeginning?: boolean;
  readonly maxMessages?: string;
  readonly partition?: string;
  readonly offset?: string;
  readonly timeoutMs?: string;
  readonly isolationLevel?: string;
  readonly formatter?: string;
  readonly formatterProperty?: readonly string[];
  readonly formatterConfig?: string;
  readonly commandProperty?: readonly string[];
  readonly keyDeserializer?: string;
  readonly valueDeserializer?: string;
  readonly skipMessageOnError?: boolean;
  readonly json?: boolean;
}

export function consumeCommand(): Command {
  const [server, config] = serverFlags();
  return command({
    name: 'consume',
    about: 'Print the records of a topic',
    examples: [
      'mqlab consume --bootstrap-server localhost:9092 --topic orders --from-beginning --max-messages 10',
      'mqlab consume --bootstrap-server localhost:9092 --topic orders --group billing --json',
    ],
    flags: [
      server!,
      config!.also('--consumer.config'),
      flag('--command-property <name=value>', 'Consumer setting, such as fetch.min.bytes=1000 (repeatable)')
        .also('--consumer-property')
        .many(),
      flag('--topic <name>', 'Topic to consume'),
      flag('--include <pattern>', 'Consume all topics whose whole name matches this regular expression')
        .also('--whitelist')
        .not('--topic', '--partition'),
      flag('--group <id>', 'Join this consumer group and commit offsets (default: no group, no commits)').not(
        '--partition',
      ),
      flag('--from-beginning', 'Start at the earliest offset if no offset is committed (default: the latest)'),
      flag('--max-messages <n>', 'Exit after this many records (default: no limit)'),
      flag('--partition <n>', 'Consume only this partition, without a group'),
      flag('--offset <where>', 'Start at earliest, latest or this offset (default: latest)')
        .with('--partition')
        .not('--from-beginning'),
      flag('--timeout-ms <ms>', 'Exit when no record arrives for this many milliseconds (default: never)'),
      flag(
        '--isolation-level <level>',
        'Isolation level: read_uncommitted or read_committed (default: read_uncommitted)',
      ),
      flag('--formatter-property <name=value>', `Output option (repeatable): ${PROPERTIES.join(', ')}`)
        .also('--property')
        .many()
        .not('--json'),
      flag('--formatter-config <file>', 'Read --formatter-property options from a properties file').not('--json'),
      flag(
        '--formatter <class>',
        'Name of a Kafka formatter, such as OffsetsMessageFormatter for __consumer_offsets',
      ).not('--json'),
      flag(
        '--key-deserializer <class>',
        'Name of a Kafka deserializer for keys, such as LongDeserializer (default: raw bytes)',
      ),
      flag('--value-deserializer <class>', 'Name of a Kafka deserializer for values (default: raw bytes)'),
      flag('--skip-message-on-error', 'Skip a record that cannot be formatted instead of exiting'),
      jsonFlag('record'),
      refused('--enable-systest-events', "it is only for Kafka's system tests"),
    ],
  }).action(run);
}

async function run(options: Options): Promise<void> {
  const { topic, include } = options;
  if (topic === undefined && include === undefined) throw new UsageError('--topic or --include is required');
  const { settings, adminSettings, groupId } = settingsOf(options);
  const countMax =
    options.maxMessages === undefined || options.maxMessages === '-1'
      ? Number.POSITIVE_INFINITY
      : wholeNumber('--max-messages', options.maxMessages, 1);
  const idleMaxMs =
    options.timeoutMs === undefined || options.timeoutMs === '-1'
      ? Number.POSITIVE_INFINITY
      : wholeNumber('--timeout-ms', options.timeoutMs, 0);
  const matching = include === undefined ? null : pattern('--include', include);
  const format = guarded(await formatOf(options), options);
  const place = placeOf(options);
  const { Consumer: ConsumerClass } = await import('../../client/consumer/consumer.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const consumer = new ConsumerClass(realPorts(), settings, {
    onCommitError: ({ message }) => note(`auto commit failed: ${message}`),
  });
  const topics = groupId === null ? new FollowedTopics(consumer, adminSettings, matching ?? topic!) : null;
  let count = 0;
  let stopped = false;
  const stop = () => {
    stopped = true;
    consumer.wakeup();
    topics?.close();
  };
  const stopWatch = warnIfUnreachable(settings['bootstrap.servers']);
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  process.stdout.once('error', stop); // the reader closed the pipe, as head does
  try {
    if (topics === null) consumer.subscribe(matching ?? [topic!]);
    else await topics.begin(place, idleMaxMs);
    let idleMs = 0;
    let hasWarned = false;
    while (!stopped && count < countMax && idleMs < idleMaxMs) {
      const begunMs = performance.now();
      topics?.advance();
      const records = await consumer.poll(Math.min(POLL_MS, idleMaxMs - idleMs));
      idleMs = records.length > 0 ? 0 : idleMs + performance.now() - begunMs;
      if (!hasWarned && idleMs >= WARN_AFTER_MS && consumer.lastConnectionError !== null) {
        hasWarned = true;
        note(`${consumer.lastConnectionError.message}; still trying`);
      }
      const wanted = records.slice(0, countMax - count);
      count += wanted.length;
      if (wanted.length > 0 && !(await write(Buffer.concat(wanted.map(format))))) break;
      // Records fetched beyond --max-messages must not be committed.
      if (wanted.length < records.length) rewind(consumer, records.slice(wanted.length));
    }
  } catch (error) {
    if (!stopped) throw error;
  } finally {
    stopWatch();
    topics?.close();
    await consumer.close();
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
  note(`Processed a total of ${count} messages`);
}

function settingsOf(options: Options) {
  const given = properties('--command-property', options.commandProperty ?? []);
  const fromFlags = clientSettings('consumer', options, given);
  const { 'group.id': named, 'auto.offset.reset': reset } = fromFlags;
  const groupId = options.group ?? named ?? null;
  if (named !== undefined && named !== groupId)
    throw new UsageError(`--group ${groupId} conflicts with group.id=${named}`);
  if (groupId !== null && options.partition !== undefined)
    throw new UsageError('--partition cannot be used with group.id');
  if (options.fromBeginning && reset !== undefined && reset !== 'earliest')
    throw new UsageError(`--from-beginning cannot be used with auto.offset.reset=${reset}`);
  const { isolationLevel } = options;
  const settings = {
    'client.id': 'console-consumer',
    ...(options.fromBeginning ? { 'auto.offset.reset': 'earliest' } : {}),
    'allow.auto.create.topics': groupId !== null,
    ...fromFlags,
    ...(isolationLevel === undefined
      ? {}
      : { 'isolation.level': oneOf('--isolation-level', isolationLevel, ['read_uncommitted', 'read_committed']) }),
    ...(groupId === null ? { 'enable.auto.commit': false } : { 'group.id': groupId }),
  };
  // Without a group, an admin client finds the partitions. It needs the same connection settings.
  const shared = Object.entries(fromFlags).filter(
    ([name]) => clientTypesWithSetting(name).includes('admin') || isProviderSetting(name),
  );
  const adminSettings = { ...Object.fromEntries(shared), 'bootstrap.servers': fromFlags['bootstrap.servers'] };
  return { settings, adminSettings, groupId };
}

async function formatOf(options: Options): Promise<(record: ConsumerRecord) => Buffer | string> {
  const given = {
    ...(options.formatterConfig === undefined
      ? {}
      : Object.fromEntries(readProperties('--formatter-config', options.formatterConfig))),
    ...properties('--formatter-property', options.formatterProperty ?? [], PROPERTIES),
  };
  const deserializers = deserializersOf(given, options);
  const special = options.formatter === undefined ? null : await formatterOf(options.formatter);
  if (special !== null) return special;
  return options.json ? asJson(deserializers) : asLine(given, deserializers, process.stdout.isTTY === true);
}

/** Adds the record's partition and offset to formatting errors. */
function guarded(format: Format, { skipMessageOnError }: Options): (record: ConsumerRecord) => Buffer {
  return (record) => {
    try {
      const printed = format(record);
      return typeof printed === 'string' ? Buffer.from(printed) : printed;
    } catch (error) {
      const where = `${record.topic}-${record.partition} offset ${record.offset}: ${(error as Error).message}`;
      if (!skipMessageOnError) throw new Error(`${where} (use --skip-message-on-error to continue)`);
      note(`skipped ${where}`);
      return Buffer.alloc(0);
    }
  };
}

function placeOf({ partition, offset }: Options): { readonly partition: number; readonly offset?: string } | null {
  if (partition === undefined) return null;
  if (offset === undefined) return { partition: wholeNumber('--partition', partition, 0) };
  if (!/^(earliest|latest|\d{1,15})$/i.test(offset))
    throw new UsageError(`--offset ${offset}: expected earliest, latest or a non-negative integer`);
  return { partition: wholeNumber('--partition', partition, 0), offset: offset.toLowerCase() };
}

function rewind(consumer: Consumer, unread: readonly ConsumerRecord[]): void {
  const seen = new Set<string>();
  for (const { topic, partition, offset } of unread) {
    const key = `${topic}-${partition}`;
    if (seen.has(key)) continue;
    seen.add(key);
    consumer.seek({ topic, partition }, offset);
  }
}
