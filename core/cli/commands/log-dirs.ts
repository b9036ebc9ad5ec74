import type { Command } from 'commander';
import type { LogDirDescription } from '../../client/admin/log-dirs.ts';
import { partValue } from '../../client/admin/parts.ts';
import { UsageError } from '../../support/usage-error.ts';
import { type ClientFlags, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { sayJson } from '../kit/output.ts';
import { type Cell, sayRows } from '../kit/rows.ts';
import { brokerIds } from '../values/partition-files.ts';

/** `mqlab log-dirs`: the counterpart of kafka-log-dirs. `--json` prints the same object as that script. */
interface Flags extends ClientFlags {
  readonly topicList?: string;
  readonly brokerList?: string;
  readonly json?: boolean;
}

export function logDirsCommand(): Command {
  return command({
    name: 'log-dirs',
    about: 'Show the size of each partition in each log directory',
    flags: [
      ...serverFlags(),
      flag('--describe', 'Describe the log directories (the default)'),
      flag('--topic-list <names>', 'Comma-separated topics (default: all)'),
      flag('--broker-list <ids>', 'Comma-separated broker IDs (default: all)'),
      flag('--json', 'Print one JSON object, as kafka-log-dirs does'),
    ],
  }).action(run);
}

async function run(flags: Flags): Promise<void> {
  const topics = flags.topicList?.split(',').filter((each) => each !== '');
  const wanted = flags.brokerList === undefined ? null : brokerIds('--broker-list', flags.brokerList);
  await withAdmin('log-dirs', flags, async (admin) => {
    const { brokers } = await admin.describeCluster();
    const known = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    const absent = wanted?.filter((id) => !known.includes(id)) ?? [];
    if (absent.length > 0)
      throw new UsageError(`--broker-list: unknown broker ${absent.join(', ')}; the brokers are ${known.join(', ')}`);
    const ids = wanted ?? known;
    const described = await admin.describeLogDirsEach(ids, topics === undefined ? {} : { topics });
    const found = ids.map((broker) => ({ broker, dirs: partValue(described, String(broker)) }));
    if (flags.json) return sayJson({ version: 1, brokers: found.map(asKafka) });
    const rows = found.flatMap(({ broker, dirs }) => dirs.flatMap((dir) => rowsOf(broker, dir)));
    sayRows(false, ['BROKER', 'LOG-DIR', 'PARTITION', 'BYTES', 'LAG', 'NOTE'], rows, 'No log directories found.');
  });
}

function rowsOf(broker: number, { path, error, replicas }: LogDirDescription): Cell[][] {
  if (replicas.length === 0) return [[broker, path, null, null, null, error?.kind ?? 'empty']];
  return replicas.map(({ topic, partition, sizeBytes, offsetLag, isFuture }) => {
    const note = error?.kind ?? (isFuture ? 'future replica' : null);
    return [broker, path, `${topic}-${partition}`, sizeBytes, offsetLag, note];
  });
}

function asKafka({ broker, dirs }: { readonly broker: number; readonly dirs: readonly LogDirDescription[] }) {
  const logDirs = dirs.map(({ path, error, replicas, totalBytes, usableBytes, isCordoned }) => ({
    logDir: path,
    error: error?.kind ?? null,
    totalBytes,
    usableBytes,
    isCordoned,
    partitions: replicas.map(({ topic, partition, sizeBytes, offsetLag, isFuture }) => ({
      partition: `${topic}-${partition}`,
      size: sizeBytes,
      offsetLag,
      isFuture,
    })),
  }));
  return { broker, logDirs };
}
