/**
 * The end of every run: heal all faults, then read each partition completely with a new client.
 *
 * UNSEEN and LOST-WRITE are certain only after this read. The reader is a separate process that no fault affects.
 */
import type { ClientDriver, ClientName, ConsumerDriver } from '../drivers/driver.ts';
import { partitionName, type Recorder, type SeenRecord } from '../history/history.ts';
import type { Target } from '../targets/target.ts';

interface FinishOptions {
  readonly client: ClientName;
  readonly committedOnly?: boolean;
  /**
   * The log may end in transaction markers, which no client returns. The read then ends when no more records arrive.
   */
  readonly mayEndInMarkers?: boolean;
  /** Wraps the reader's client. */
  readonly wrap?: (client: ClientDriver) => ClientDriver;
  /** It is an error if no record arrives for this long before the end of a partition. */
  readonly readMsMax?: number;
}

const POLL_MS_MAX = 100;
/** The silence that ends a read of a log with markers. A real client first has to connect, even on a busy machine. */
const SILENCE_MS = { reading: 10 * POLL_MS_MAX, connecting: 10_000 } as const;
const READ_MS_MAX = 30_000;
let readers = 0;

/** Heals all faults. Liveness is measured from here. */
export async function healAll(target: Target, recorder: Recorder): Promise<void> {
  await target.heal();
  recorder.note('kit', { type: 'heal' });
}

/** Reads the topics completely and records a `final-read` for each partition. */
export async function finalRead(
  target: Target,
  recorder: Recorder,
  topics: readonly string[],
  options: FinishOptions,
): Promise<void> {
  const app = target.app(target.kind === 'sim' ? 'final-reader' : `final-reader-${readers++}`);
  const plain = app.client(options.client);
  const driver = options.wrap?.(plain) ?? plain;
  const admin = await driver.admin();
  const logs: OpenLog[] = [];
  for (const topic of topics) {
    for (const at of await admin.offsets(topic)) logs.push({ topic, ...at, records: [] });
  }
  await admin.close();
  // An empty partition needs no reader.
  const wanted = logs.filter(({ start, end }) => end > start);
  if (wanted.length > 0) {
    const consumer = await driver.consumer({
      partitions: wanted.map(({ topic, partition }) => ({ topic, partition })),
      fromBeginning: true,
      autoCommit: false,
      ...(options.committedOnly === undefined ? {} : { committedOnly: options.committedOnly }),
    });
    await readWhole(consumer, target, wanted, options);
    await consumer.close();
  }
  for (const { topic, partition, start, end, records } of logs) {
    recorder.note('kit', {
      type: 'final-read',
      topic,
      partition,
      logStartOffset: start,
      logEndOffset: end,
      records,
      ...(options.committedOnly === undefined ? {} : { committedOnly: options.committedOnly }),
    });
  }
}

interface OpenLog {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
  readonly records: SeenRecord[];
}

async function readWhole(
  consumer: ConsumerDriver,
  target: Target,
  logs: readonly OpenLog[],
  { readMsMax = READ_MS_MAX, committedOnly = false, mayEndInMarkers = committedOnly }: FinishOptions,
): Promise<void> {
  const logOf = new Map(logs.map((log) => [partitionName(log.topic, log.partition), log]));
  const isWhole = ({ records, end }: OpenLog): boolean => (records.at(-1)?.offset ?? -1) >= end - 1;
  let heard = target.clock.monotonic();
  while (!logs.every(isWhole)) {
    const polled = await consumer.poll(POLL_MS_MAX);
    for (const record of polled) {
      logOf.get(partitionName(record.topic, record.partition))?.records.push(record);
    }
    const now = target.clock.monotonic();
    const isReading = target.kind === 'sim' || logs.some(({ records }) => records.length > 0);
    if (polled.length > 0) heard = now;
    // The last offsets may be control records, which no client returns.
    else if (mayEndInMarkers && now - heard > SILENCE_MS[isReading ? 'reading' : 'connecting']) break;
    else if (now - heard > readMsMax) {
      const { topic, partition, records, end } = logs.find((log) => !isWhole(log))!;
      const at = records.at(-1)?.offset ?? 'the beginning';
      throw new Error(`final read of ${topic}-${partition} stopped at ${at} of ${end - 1} for ${readMsMax} ms`);
    }
  }
}
