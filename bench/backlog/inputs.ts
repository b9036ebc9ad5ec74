/** Parses the values of the flags of `mqlab backlog`, and rejects numbers that contradict each other. */
import { isDeepStrictEqual } from 'node:util';
import type { ClientFlags } from '@mqlab/core/cli/kit/client-options.ts';
import { note } from '@mqlab/core/cli/kit/output.ts';
import { largest } from '@mqlab/core/support/lists.ts';
import { durationSeconds, isUnlimited, numberWithin, parseMessageRate } from '@mqlab/core/support/units.ts';
import { oneOf, UsageError } from '@mqlab/core/support/usage-error.ts';
import { flagOf, loadOf, numberOf, RATE_FIELDS, withMessageSize } from '../capacity/input/topic-fields.ts';
import { size } from '../common/measure/quantities.ts';
import type { Additions } from './history/layout.ts';
import type { HistoryFlags } from './history/readings.ts';
import { type Goal, QUEUES_MAX } from './model/advice.ts';
import { NO_KEY } from './model/backlog.ts';
import { hashOf, KeyCounts } from './model/keys.ts';
import { currentLayout } from './model/layouts.ts';
import { SCALING_REMEDIES } from './model/remedies.ts';
import { type Numbers, rateOfOneConsumer, situationOfNumbers } from './numbers.ts';
import { about } from './output/quantities.ts';
import type { Given, Note } from './situation.ts';

type TextFlag =
  | 'group'
  | 'sample'
  | 'records'
  | 'partitionLags'
  | 'peak'
  | 'peakFactor'
  | 'lag'
  | 'messagesPerSecond'
  | 'messagesPerDay'
  | 'ingress'
  | 'partitions'
  | 'consumers'
  | 'consumerMsPerRecord'
  | 'consumeRate'
  | 'retention'
  | 'retentionBytes'
  | 'bytes'
  | 'replicas'
  | 'input'
  | 'key'
  | 'encoding'
  | 'hotKey'
  | 'within'
  | 'downstreamLimit'
  | 'dispatcherRate'
  | 'queueCapacity'
  | 'remedy'
  | 'size'
  | 'out'
  | 'lang';

export type BacklogFlags = ClientFlags &
  HistoryFlags &
  Readonly<
    Partial<Record<TextFlag, string> & Record<'cpuBound' | 'anyOrder' | 'steps' | 'rehearse' | 'json', boolean>>
  >;

const PARTITIONS_MAX = 100_000;
/** The dispatcher of the backlog lab forwards about as many small records per second. */
const DISPATCHER_RATE = 25_000;
/** Two values for the same rate may differ by this factor, since people round them. */
const ROUNDING = 1.1;
/** By default, a log exceeds its `retention.bytes` by up to this much. */
const SEGMENT_BYTES = 2 ** 30;

type Parser = (flag: string, text: string) => number;

function parsed(flags: BacklogFlags, name: TextFlag, parse: Parser): number | null {
  const text = flags[name];
  return text === undefined ? null : parse(flagOf(name), text);
}

const whole =
  (min: number, max: number): Parser =>
  (flag, text) =>
    numberWithin(flag, text, { min, max, whole: true });
const orUnlimited =
  (parse: Parser): Parser =>
  (flag, text) =>
    isUnlimited(text) ? Infinity : parse(flag, text);
const perSecond: Parser = (flag, text) => parseMessageRate(flag, text, 1);

const groupRateOf = (flags: BacklogFlags): number | null =>
  parsed(flags, 'consumeRate', (flag, text) => (/^0+(\.0+)?(?![\d.,])/.test(text) ? 0 : perSecond(flag, text)));

export function sampleSecondsOf(flags: BacklogFlags): number {
  const seconds = parsed(flags, 'sample', durationSeconds) ?? 30;
  if (seconds < 1 || seconds > 3600) throw new UsageError(`--sample ${flags.sample}: expected a time from 1s to 1h`);
  return seconds;
}

export function goalOf(flags: BacklogFlags): Omit<Goal, 'freeDiskBytes'> {
  const name = flags.remedy === undefined ? null : oneOf('--remedy', flags.remedy, SCALING_REMEDIES);
  if (name === 'queues' && flags.cpuBound)
    throw new UsageError('--remedy queues contradicts --cpu-bound: queues help only a handler that waits');
  const sizes = name === 'queues' ? whole(2, QUEUES_MAX) : whole(1, PARTITIONS_MAX);
  return {
    withinSeconds: parsed(flags, 'within', durationSeconds),
    downstreamRate: parsed(flags, 'downstreamLimit', perSecond) ?? Infinity,
    dispatcherRate: parsed(flags, 'dispatcherRate', perSecond) ?? DISPATCHER_RATE,
    queueCapacity: parsed(flags, 'queueCapacity', whole(1, 1e6)) ?? undefined,
    isUnordered: flags.anyOrder === true,
    isCpuBound: flags.cpuBound === true,
    chosen: name && { name, size: parsed(flags, 'size', sizes) },
  };
}

export async function givenOf(flags: BacklogFlags): Promise<Given> {
  const ms = numberOf(flags, 'consumerMsPerRecord') ?? null;
  return {
    consumeRate: ms && 1000 / ms,
    retentionSeconds: parsed(flags, 'retention', orUnlimited(durationSeconds)),
    retentionBytes: parsed(
      flags,
      'retentionBytes',
      orUnlimited(() => numberOf(flags, 'retentionBytes')!),
    ),
    recordBytes: numberOf(withMessageSize(flags), 'bytes') ?? null,
    ...(await keysOf(flags)),
  };
}

async function keysOf(flags: BacklogFlags): Promise<Pick<Given, 'keys' | 'sequence'>> {
  const share = parsed(flags, 'hotKey', (flag, text) => numberWithin(flag, text, { min: 0, max: 1, unit: 'share' }));
  if (share !== null) return { keys: share === 0 ? [] : [{ hash: 0, label: '', share }] };
  if (flags.input === undefined) return { keys: null };
  const { sharedInputWithNotes } = await import('../common/records-file/input.ts');
  const { records, notes } = await sharedInputWithNotes({
    file: flags.input,
    key: flags.key,
    encoding: flags.encoding,
  });
  for (const text of notes) note(text.replace(/share one key$/, 'count as records without a key'));
  const keys = records.map(({ key }) => (key.trim() === '' || key === 'null' ? null : Buffer.from(key)));
  const counts = new KeyCounts();
  for (const key of keys) counts.add(0, key);
  return { keys: counts.frequent().get(0) ?? [], sequence: keys.map((key) => (key === null ? NO_KEY : hashOf(key))) };
}

export function additionsOf(flags: BacklogFlags, given: Given): Additions {
  return {
    ...given,
    produceRate: produceRatesOf(flags, given.recordBytes).produceRate,
    groupRate: groupRateOf(flags),
    partitions: parsed(flags, 'partitions', whole(1, PARTITIONS_MAX)),
    consumers: parsed(flags, 'consumers', whole(0, PARTITIONS_MAX)),
    replicas: numberOf(flags, 'replicas') ?? 3,
  };
}

/** In `--records`, `m` means millions, so the answer says that it means minutes in `--lag`. */
function flagNotes(flags: BacklogFlags, consumers: number): Note[] {
  const { lag = '', records, partitionLags } = flags;
  const mayBeMillions = /^[\d.]+ ?m$/.test(lag) && (lag.includes('.') || (records ?? partitionLags) === undefined);
  return [
    ...(mayBeMillions ? [{ kind: 'age-in-minutes', names: [lag], value: Number.parseFloat(lag) } as const] : []),
    ...(groupRateOf(flags) === 0 && consumers > 0 ? [{ kind: 'not-consuming' } as const] : []),
  ];
}

export function numbersOf(flags: BacklogFlags, given: Given): Numbers {
  const { produceRate, peakRate } = produceRatesOf(flags, given.recordBytes);
  if (/^[\d.,]+ ?[kMB万亿]?$/.test(flags.lag ?? ''))
    throw new UsageError(`--lag ${flags.lag}: expected a time, such as 6h. For a number of records, use --records`);
  const ageSeconds = parsed(flags, 'lag', durationSeconds);
  const lags = lagsOf(flags);
  const records =
    lags?.reduce((all, each) => all + each) ??
    parsed(flags, 'records', whole(0, 1e15)) ??
    (ageSeconds && produceRate ? ageSeconds * produceRate : null);
  const partitions = parsed(flags, 'partitions', whole(1, PARTITIONS_MAX)) ?? lags?.length ?? null;
  if (lags !== undefined && lags.length !== partitions)
    throw new UsageError(`--partition-lags has ${lags.length} values, which contradicts --partitions ${partitions}`);
  const missing = [
    records === null && (ageSeconds === null ? '--records' : `--records (--lag ${flags.lag} is a time)`),
    partitions === null && '--partitions',
    given.consumeRate === null && flags.consumeRate === undefined && '--consumer-ms-per-record (or --consume-rate)',
  ].filter(Boolean);
  if (missing.length > 0)
    throw new UsageError(
      `Missing ${missing.join(', ')}. Or give lag readings with --from, or a live group with --bootstrap-server and --group`,
    );
  const consumers = parsed(flags, 'consumers', whole(0, PARTITIONS_MAX)) ?? partitions!;
  const numbers = {
    ...given,
    records: records!,
    partitions: partitions!,
    consumers,
    produceRate,
    ageSeconds,
    lags,
    peakRate,
    notes: flagNotes(flags, consumers),
    replicas: numberOf(flags, 'replicas') ?? 3,
  };
  checkRetention(flags, numbers);
  return { ...numbers, consumeRate: consumeRateOf(flags, numbers, given.consumeRate) };
}

/** Reads the load as `mqlab capacity` does, but assumes neither a load nor the size of a record. */
function produceRatesOf(flags: BacklogFlags, recordBytes: number | null): Pick<Numbers, 'produceRate' | 'peakRate'> {
  const peak = (['peak', 'peakFactor'] as const).find((name) => flags[name] !== undefined);
  if (RATE_FIELDS.every((name) => flags[name] === undefined)) {
    if (peak !== undefined) throw new UsageError(`${flagOf(peak)} needs the average rate. Add --messages-per-second`);
    return { produceRate: null };
  }
  // A size that follows from two rates is rounded, so the rate in records is the more exact one.
  const ingress = (flags.messagesPerSecond ?? flags.messagesPerDay) === undefined ? flags.ingress : undefined;
  const ratesAt = (bytes: number): Pick<Numbers, 'produceRate' | 'peakRate'> => {
    const [average, factor] = loadOf({ ...flags, ingress }, bytes, true);
    return { produceRate: average / bytes, peakRate: peak && (average / bytes) * factor };
  };
  if (recordBytes === null && !isDeepStrictEqual(ratesAt(1), ratesAt(2)))
    throw new UsageError('A rate in bytes needs the size of a record. Add --bytes');
  return ratesAt(recordBytes ?? 1);
}

function lagsOf({ records, partitionLags, partitions }: BacklogFlags): number[] | undefined {
  if (/,(?!\d{3}\b).*,/.test(records ?? ''))
    throw new UsageError(`--records ${records}: expected one number. For a list, use --partition-lags`);
  if (partitionLags === undefined) return undefined;
  if (partitions === undefined && /\b\d{1,3},\d{3}\b/.test(partitionLags))
    throw new UsageError(
      `--partition-lags ${partitionLags}: a comma may separate thousands here. Remove those, and add --partitions`,
    );
  return partitionLags
    .trim()
    .split(/[,，\s]+/)
    .map((text) => whole(0, 1e15)('--partition-lags', text));
}

function consumeRateOf(flags: BacklogFlags, numbers: Omit<Numbers, 'consumeRate'>, consumeRate: number | null): number {
  const ofGroup = groupRateOf(flags);
  if (!ofGroup) return consumeRate ?? 0;
  const start = `--consume-rate ${flags.consumeRate} contradicts`;
  if (numbers.consumers === 0) throw new UsageError(`${start} --consumers 0. Use --consumer-ms-per-record`);
  if (ofGroup > (parsed(flags, 'downstreamLimit', perSecond) ?? Infinity))
    throw new UsageError(`${start} --downstream-limit ${flags.downstreamLimit}: the group already exceeds that limit`);
  const ofOne = rateOfOneConsumer(
    currentLayout(situationOfNumbers({ ...numbers, consumeRate: ofGroup }).backlog),
    ofGroup,
  );
  if (consumeRate !== null && Math.max(consumeRate / ofOne, ofOne / consumeRate) > ROUNDING)
    throw new UsageError(
      `${start} --consumer-ms-per-record ${flags.consumerMsPerRecord}: that rate means ${about(1000 / ofOne)} ms per record. Give only one of them`,
    );
  return ofOne;
}

function checkRetention(flags: BacklogFlags, numbers: Omit<Numbers, 'consumeRate'>): void {
  const { ageSeconds, retentionSeconds, retentionBytes, recordBytes, records, partitions, lags } = numbers;
  const advice = 'Give only the lag that is still in the log';
  if ((ageSeconds ?? 0) > (retentionSeconds ?? Infinity))
    throw new UsageError(
      `--lag ${flags.lag} contradicts --retention ${flags.retention}: older records have expired. ${advice}`,
    );
  const bytes = largest(lags ?? [records / partitions], (lag) => lag) * (recordBytes ?? 0);
  if (bytes > (retentionBytes ?? Infinity) + SEGMENT_BYTES)
    throw new UsageError(
      `The lag of one partition is ${size(bytes)}, which contradicts --retention-bytes ${flags.retentionBytes}. ${advice}`,
    );
}
