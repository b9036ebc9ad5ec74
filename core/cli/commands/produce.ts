import type { Command } from 'commander';
import type { ClientError } from '../../client/client-error.ts';
import type { Producer } from '../../client/producer/producer.ts';
import type { ProducerRecord } from '../../client/producer/record.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, clientSettings, properties, serverFlags } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { note } from '../kit/output.ts';
import { readProperties } from '../kit/text-file.ts';
import { warnIfUnreachable } from '../kit/unreachable.ts';
import { builtInClass } from '../values/record-text.ts';
import { checkFile, lineParser, linesOf, PROPERTIES } from './produce-lines.ts';

/**
 * `mqlab produce`: the counterpart of kafka-console-producer. Sends the bytes of each input line as one record.
 *
 * An error that affects one record is reported with its line number, and sending continues. An error that would affect
 * all records, such as an unknown partition, stops the command. Exits with code 1 if any record was not delivered.
 */
const CLOSE_TIMEOUT_MS = 5_000;
const NAMED_MAX = 10;
/** Errors that affect only a single record. */
const OF_ONE_RECORD: readonly string[] = [
  'RECORD_TOO_LARGE',
  'MESSAGE_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'SERIALIZATION',
];

/** Flags that map to a producer setting. */
const SETTING_FLAGS = {
  compressionCodec: ['--compression-codec', 'compression.type'],
  requestRequiredAcks: ['--request-required-acks', 'acks'],
  batchSize: ['--batch-size', 'batch.size'],
  timeout: ['--timeout', 'linger.ms'],
  maxBlockMs: ['--max-block-ms', 'max.block.ms'],
  maxMemoryBytes: ['--max-memory-bytes', 'buffer.memory'],
  messageSendMaxRetries: ['--message-send-max-retries', 'retries'],
  metadataExpiryMs: ['--metadata-expiry-ms', 'metadata.max.age.ms'],
  requestTimeoutMs: ['--request-timeout-ms', 'request.timeout.ms'],
  retryBackoffMs: ['--retry-backoff-ms', 'retry.backoff.ms'],
} as const;

interface Options extends ClientFlags, Partial<Record<keyof typeof SETTING_FLAGS, string>> {
  readonly topic?: string;
  readonly file?: string;
  readonly readerProperty?: readonly string[];
  readonly readerConfig?: string;
  readonly lineReader?: string;
  readonly commandProperty?: readonly string[];
  readonly partition?: string;
  readonly sync?: boolean;
}

export function produceCommand(): Command {
  const [server, config] = serverFlags();
  return command({
    name: 'produce',
    about: 'Send each line of stdin or a file as a record',
    examples: [
      'echo hello | mqlab produce --bootstrap-server localhost:9092 --topic orders',
      'mqlab produce --bootstrap-server localhost:9092 --topic orders --file orders.tsv --reader-property parse.key=true',
    ],
    flags: [
      server!.also('--broker-list'),
      config!.also('--producer.config'),
      flag('--command-property <name=value>', 'Producer setting, such as linger.ms=20 (repeatable)')
        .also('--producer-property')
        .many(),
      flag('--topic <name>', 'Topic to produce to'),
      flag('--file <path>', 'Read from this file instead of stdin'),
      flag('--partition <n>', 'Send all records to this partition (default: chosen by the partitioner)'),
      flag('--reader-property <name=value>', `Input option (repeatable): ${PROPERTIES.join(', ')}`)
        .also('--property')
        .many(),
      flag('--reader-config <file>', 'Read --reader-property options from a properties file'),
      flag('--compression-codec [name]', 'Compression: none, gzip, snappy, lz4 or zstd (default: none)').preset('gzip'),
      flag(
        '--request-required-acks <acks>',
        'Acknowledgements to wait for: all (or -1), 1 or 0. Sets acks (default: all)',
      ),
      flag('--sync', 'Wait for each acknowledgement before sending the next record'),
      flag('--batch-size <bytes>', 'Maximum batch size in bytes. Sets batch.size (default: 16384)').also(
        '--max-partition-memory-bytes',
      ),
      flag('--timeout <ms>', 'Milliseconds that a batch waits for more records. Sets linger.ms (default: 5)'),
      flag(
        '--max-block-ms <ms>',
        'Milliseconds to wait for metadata or buffer memory. Sets max.block.ms (default: 60000)',
      ),
      flag('--max-memory-bytes <bytes>', 'Bytes of memory for unsent records. Sets buffer.memory (default: 33554432)'),
      flag(
        '--message-send-max-retries <n>',
        'Maximum retries per batch. Sets retries (default: retry until delivery.timeout.ms)',
      ),
      flag(
        '--request-timeout-ms <ms>',
        'Milliseconds to wait for a response. Sets request.timeout.ms (default: 30000)',
      ),
      flag('--retry-backoff-ms <ms>', 'Milliseconds to wait before a retry. Sets retry.backoff.ms (default: 100)'),
      flag(
        '--metadata-expiry-ms <ms>',
        'Milliseconds between metadata refreshes. Sets metadata.max.age.ms (default: 300000)',
      ),
      flag('--line-reader <class>', 'Name of a Kafka reader. Only the default, LineMessageReader, is built in'),
      refused('--socket-buffer-size <bytes>', 'the operating system sizes socket buffers'),
    ],
  }).action(run);
}

async function run(options: Options): Promise<void> {
  const settings = settingsOf(options);
  if (options.topic === undefined) throw new UsageError('--topic is required');
  const { topic } = options;
  checkFile(options.file);
  if (options.lineReader !== undefined) builtInClass('--line-reader', options.lineReader, { LineMessageReader: true });
  const partition = options.partition === undefined ? undefined : wholeNumber('--partition', options.partition, 0);
  const parse = lineParser({
    ...(options.readerConfig === undefined
      ? {}
      : Object.fromEntries(readProperties('--reader-config', options.readerConfig))),
    ...properties('--reader-property', options.readerProperty ?? [], PROPERTIES),
  });
  const { Producer: ProducerClass } = await import('../../client/producer/producer.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const producer = new ProducerClass(realPorts(), { 'client.id': 'console-producer', ...settings });
  const stopWatch = warnIfUnreachable(settings['bootstrap.servers']);
  const tally = new Tally();
  try {
    for await (const line of linesOf(options.file)) {
      const lineNumber = tally.nextLine();
      await send(producer, { topic, partition, ...parse(line, lineNumber) }, lineNumber, tally, options.sync === true);
      if (tally.isHopeless) break;
    }
    if (!tally.isHopeless) await producer.flush();
  } finally {
    stopWatch();
    // Records read before an invalid line are still sent.
    await producer.close({ timeoutMs: CLOSE_TIMEOUT_MS });
    note(`${tally.sent} ${tally.sent === 1 ? 'record' : 'records'} sent to ${topic}`);
  }
  tally.check();
}

async function send(
  producer: Producer,
  record: ProducerRecord,
  lineNumber: number,
  tally: Tally,
  isSync: boolean,
): Promise<void> {
  if (isSync) {
    await new Promise<void>((resolve) => {
      producer.send(record, (error) => {
        tally.settle(error, lineNumber);
        resolve();
      });
    });
  } else if (!producer.send(record, (error) => tally.settle(error, lineNumber))) await producer.ready();
}

/** Counts delivered and failed records. */
class Tally {
  sent = 0;
  /** Set after an error that would affect the following records too. */
  isHopeless = false;
  #lines = 0;
  #failed = 0;
  #first: ClientError | null = null;

  nextLine(): number {
    return ++this.#lines;
  }

  settle(error: ClientError | null, lineNumber: number): void {
    if (error === null) {
      this.sent++;
      return;
    }
    this.#failed++;
    this.#first ??= error;
    if (!OF_ONE_RECORD.includes(error.kind)) {
      this.isHopeless = true;
      return;
    }
    if (this.#failed <= NAMED_MAX) note(`line ${lineNumber}: ${error.message}`);
    else if (this.#failed === NAMED_MAX + 1) note('… and more');
  }

  /** Throws if any record was not delivered. */
  check(): void {
    if (this.#first === null) return;
    const rest = this.isHopeless ? `; stopped after line ${this.#lines}` : '';
    throw new Error(`${this.#failed} records not delivered: ${this.#first.message}${rest}`);
  }
}

function settingsOf(options: Options) {
  const named = properties('--command-property', options.commandProperty ?? []);
  const settings = clientSettings('producer', options, named);
  for (const [key, [name, setting]] of Object.entries(SETTING_FLAGS)) {
    const value = options[key as keyof typeof SETTING_FLAGS];
    if (value === undefined) continue;
    if (named[setting] !== undefined && named[setting] !== value)
      throw new UsageError(`${name} ${value} conflicts with ${setting}=${named[setting]}`);
    settings[setting] = value;
  }
  return settings;
}
