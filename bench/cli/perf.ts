import {
  type ClientFlags,
  clientSettings,
  jsonFlag,
  properties,
  serverFlags,
  unescaped,
} from '@mqlab/core/cli/kit/client-options.ts';
import { command, type Flag, flag, refused } from '@mqlab/core/cli/kit/flags.ts';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { readText } from '@mqlab/core/cli/kit/text-file.ts';
import { tellIfUnreachable } from '@mqlab/core/cli/kit/unreachable.ts';
import { UsageError, wholeNumber } from '@mqlab/core/cli/kit/usage-error.ts';
import type { Command } from 'commander';
import { withCleanup } from '../cleanup/with-cleanup.ts';

/**
 * `mqlab perf`: one producer, one consumer, or both in turn, against any cluster. Flags of Kafka's kafka-producer-perf-test,
 * kafka-consumer-perf-test and kafka-e2e-latency. For comparisons between systems there is `mqlab bench`.
 */
const INTERVAL_MS = 5_000;

interface Common extends ClientFlags {
  readonly topic?: string;
  readonly numRecords?: string;
  readonly recordSize?: string;
  readonly commandProperty?: readonly string[];
  readonly reportingInterval?: string;
  readonly json?: boolean;
}

const NO_METRICS = 'these clients keep no further metrics';
const SOCKETS = 'the system sizes the buffers of sockets';

export function perfCommand(): Command {
  const perf = command({
    name: 'perf',
    about: 'how fast a producer or a consumer is; latency from end to end',
    flags: serverFlags(),
  });
  const add = (name: string, about: string, client: string, flags: readonly Flag[]): Command => {
    const [ownServer, ownConfig] = serverFlags();
    const made = command({
      name,
      about,
      flags: [
        ownServer!,
        ownConfig!.also(`--${client}.config`),
        flag('--command-property <name=value...>', `settings of the ${client}, such as ${EXAMPLES[client]}`)
          .also(`--${client}-props`)
          .many(),
        flag('--topic <name>', 'where'),
        flag('--num-records <n>', 'how many').also('--messages'),
        jsonFlag('run'),
        refused('--print-metrics', NO_METRICS),
        ...flags,
      ],
    });
    perf.addCommand(made);
    return made;
  };
  const size = () => flag('--record-size <bytes>', 'of random text (default: 1024)');
  add('produce', 'send records, as fast as they go or at a rate', 'producer', [
    size().not('--payload-file', '--payload-monotonic'),
    flag('--payload-file <file>', 'send its lines in turn, in place of random text').not('--payload-monotonic'),
    flag('--payload-delimiter <text>', 'between the records of that file (default: a line end)').with('--payload-file'),
    flag('--payload-monotonic', 'send the numbers from 0 on'),
    flag('--throughput <n>', 'records per second; -1: as fast as they go').default('-1'),
    flag('--reporting-interval <ms>', 'how often to say how it goes (default: 5000)'),
    refused('--transactional-id <id>', 'it sends without transactions'),
    refused('--transaction-duration-ms <ms>', 'it sends without transactions'),
    refused('--warmup-records <n>', 'mqlab bench compare measures behind a warm-up'),
  ]).action((flags: ProduceFlags) => produce(flags));
  add('consume', 'read records, from the beginning', 'consumer', [
    flag('--group <id>', 'the group (default: a temporary one, deleted afterwards)'),
    flag('--from-latest', 'only what comes from now on'),
    flag('--fetch-size <bytes>', 'of a partition in one answer'),
    flag('--timeout <ms>', 'end when no record came for so long').default('10000'),
    refused('--include <pattern>', 'one topic is measured: give --topic'),
    refused('--reporting-interval <ms>', 'one line tells the whole run'),
    refused('--show-detailed-stats', 'one line tells the whole run'),
    refused('--hide-header', 'there is none; --json is for scripts'),
    refused('--date-format <format>', 'no dates are printed'),
    refused('--socket-buffer-size <bytes>', SOCKETS),
  ]).action((flags: ConsumeFlags) => withCleanup(() => consume(flags)));
  add('end-to-end', 'one record at a time, from send to receipt', 'client', [
    size(),
    flag('--producer-acks <acks>', 'all, 1 or 0').default('1'),
  ]).action((flags: EndToEndFlags) => endToEnd(flags));
  return perf;
}

const EXAMPLES: Readonly<Record<string, string>> = {
  producer: 'acks=1',
  consumer: 'fetch.min.bytes=1000',
  client: 'request.timeout.ms=5000',
};

interface Known {
  readonly settings: Record<string, string> & { 'bootstrap.servers': string };
  readonly topic: string;
  readonly records: number;
}

function known(kind: 'producer' | 'consumer' | 'admin', flags: Common): Known {
  const settings = clientSettings(kind, flags, properties('--command-property', flags.commandProperty ?? []));
  if (flags.topic === undefined) throw new UsageError('--topic is needed');
  if (flags.numRecords === undefined) throw new UsageError('--num-records is needed');
  return { settings, topic: flags.topic, records: wholeNumber('--num-records', flags.numRecords, 1) };
}

const RECORD_BYTES = 1024;
const RECORD_BYTES_MAX = 16 * 1024 * 1024;

function recordBytes({ recordSize }: Common): number {
  return recordSize === undefined ? RECORD_BYTES : wholeNumber('--record-size', recordSize, 1, RECORD_BYTES_MAX);
}

type Report = import('../perf/produce.ts').PerfReport;

function reportLine(report: Report): string {
  const { records, recordsPerSecond, megabytesPerSecond, latency } = report;
  const rate = `${records} records, ${recordsPerSecond.toFixed(0)} records/s, ${megabytesPerSecond.toFixed(2)} MB/s`;
  if (latency === null) return rate;
  const { p50Ms, p99Ms, p999Ms, maxMs } = latency;
  const ms = (value: number): string => value.toFixed(value < 10 ? 2 : 0);
  return `${rate}, latency p50 ${ms(p50Ms)} ms, p99 ${ms(p99Ms)} ms, p99.9 ${ms(p999Ms)} ms, max ${ms(maxMs)} ms`;
}

interface ProduceFlags extends Common {
  readonly payloadFile?: string;
  readonly payloadDelimiter?: string;
  readonly payloadMonotonic?: boolean;
  readonly throughput: string;
}

async function produce(flags: ProduceFlags): Promise<void> {
  const { settings, topic, records } = known('producer', flags);
  const throughput = wholeNumber('--throughput', flags.throughput, -1);
  if (throughput === 0) throw new UsageError('--throughput 0: allowed are -1 and whole numbers from 1');
  const payload = payloadOf(flags, records);
  const { reportingInterval: interval } = flags;
  const { producePerf } = await import('../perf/produce.ts');
  const report = await watched(settings, () =>
    producePerf({
      topic,
      records,
      throughput: throughput < 0 ? null : throughput,
      recordBytes: recordBytes(flags),
      ...(payload === null ? {} : { payload }),
      settings,
      intervalMs: interval === undefined ? INTERVAL_MS : wholeNumber('--reporting-interval', interval, 1),
      onInterval: (each) => note(reportLine(each)),
    }),
  );
  const { firstError, ...figures } = report;
  if (flags.json) sayJson(figures);
  else say(reportLine(figures));
  if (firstError !== null) throw new Error(`${report.failed} records not delivered: ${firstError.message}`);
}

async function watched<T>(settings: { readonly 'bootstrap.servers': string }, run: () => Promise<T>): Promise<T> {
  const stopWatch = tellIfUnreachable(settings['bootstrap.servers']);
  try {
    return await run();
  } finally {
    stopWatch();
  }
}

const NUMBERS_MAX = 1_000_000;

/** Null: random text. */
function payloadOf(
  { payloadFile, payloadDelimiter, payloadMonotonic }: ProduceFlags,
  records: number,
): string[] | null {
  if (payloadMonotonic) {
    if (records > NUMBERS_MAX) throw new UsageError(`--payload-monotonic: with up to ${NUMBERS_MAX} records`);
    return Array.from({ length: records }, (_, i) => String(i));
  }
  if (payloadFile === undefined) return null;
  const text = readText('--payload-file', payloadFile);
  const delimiter = payloadDelimiter === undefined ? /\r?\n/ : unescaped(payloadDelimiter);
  const lines = text.split(delimiter).filter((line) => line !== '');
  if (lines.length === 0) throw new UsageError(`--payload-file ${payloadFile}: it has no lines`);
  return lines;
}

interface ConsumeFlags extends Common {
  readonly group?: string;
  readonly fromLatest?: boolean;
  readonly fetchSize?: string;
  readonly timeout: string;
}

async function consume(flags: ConsumeFlags): Promise<void> {
  const { settings, topic, records } = known('consumer', flags);
  const { consumePerf } = await import('../perf/consume.ts');
  const report = await watched(settings, () =>
    consumePerf({
      topic,
      records,
      timeoutMs: wholeNumber('--timeout', flags.timeout, 1),
      settings: {
        'auto.offset.reset': flags.fromLatest ? 'latest' : 'earliest',
        ...settings,
        ...(flags.group === undefined ? {} : { 'group.id': flags.group }),
        ...(flags.fetchSize === undefined
          ? {}
          : { 'max.partition.fetch.bytes': String(wholeNumber('--fetch-size', flags.fetchSize, 1)) }),
      },
    }),
  );
  if (flags.json) sayJson(report);
  else {
    const { waitedSeconds, seconds, recordsPerSecond, megabytesPerSecond } = report;
    const rate = `${recordsPerSecond.toFixed(0)} records/s, ${megabytesPerSecond.toFixed(2)} MB/s`;
    const fetch = `${report.fetchRecordsPerSecond.toFixed(0)} records/s, ${report.fetchMegabytesPerSecond.toFixed(2)} MB/s`;
    say(`${report.records} records in ${seconds.toFixed(2)} s: ${rate}`);
    say(`without the ${waitedSeconds.toFixed(2)} s until the first record: ${fetch}`);
  }
  if (report.records < records)
    throw new Error(`${report.records} of ${records} records: none came for ${flags.timeout} ms`);
}

interface EndToEndFlags extends Common {
  readonly producerAcks: string;
}

async function endToEnd(flags: EndToEndFlags): Promise<void> {
  const { settings: given, topic, records } = known('admin', flags);
  const { 'default.api.timeout.ms': _, ...settings } = given; // The producer has none.
  const { endToEndPerf } = await import('../perf/end-to-end.ts');
  const latency = await watched(settings, () =>
    endToEndPerf({ topic, records, recordBytes: recordBytes(flags), acks: flags.producerAcks, settings }),
  );
  if (flags.json) sayJson(latency);
  else {
    const { p50Ms, p99Ms, p999Ms, maxMs } = latency;
    const ms = (value: number): string => `${value.toFixed(2)} ms`;
    say(`${records} records: p50 ${ms(p50Ms)}, p99 ${ms(p99Ms)}, p99.9 ${ms(p999Ms)}, max ${ms(maxMs)}`);
  }
}
