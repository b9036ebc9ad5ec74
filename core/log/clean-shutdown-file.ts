import { type Files, FilesError } from '../ports/files.ts';
import { AtomicFile, CLEAN_SHUTDOWN, readText } from './checkpoint-files.ts';
import type { ClosedLog } from './closed-log.ts';
import { joinPath } from './file-names.ts';

/**
 * The clean shutdown marker of a log directory. It holds the broker epoch (KIP-966) and a summary of each log.
 *
 *     .kafka_cleanshutdown    {"version":0,"brokerEpoch":27,"logsVersion":1,"logs":{"orders-0":{…},…}}
 *
 * Invariant: the file exists only between a shutdown and the next startup, so it always describes the latest shutdown.
 * Kafka, and releases without `logs`, write only the first two fields and ignore the others.
 */
export interface CleanShutdown {
  /** −1 if unknown. */
  readonly brokerEpoch: number;
  readonly logs: ClosedLogs;
}

/** By partition directory name. */
export type ClosedLogs = ReadonlyMap<string, ClosedLog>;

const VERSION = 0;
const LOGS_VERSION = 1;

/** Returns null if the last shutdown was unclean. */
export function readCleanShutdown(files: Files, logDir: string): CleanShutdown | null {
  const path = joinPath(logDir, CLEAN_SHUTDOWN);
  if (!files.exists(path)) return null;
  try {
    const { brokerEpoch, logsVersion, logs } = JSON.parse(readText(files, path) ?? '');
    const known = logsVersion === LOGS_VERSION ? Object.entries(logs as Record<string, ClosedLog>) : [];
    return { brokerEpoch: Number.isSafeInteger(brokerEpoch) ? brokerEpoch : -1, logs: new Map(known) };
  } catch (error) {
    if (!(error instanceof FilesError || error instanceof SyntaxError)) throw error;
    return { brokerEpoch: -1, logs: new Map() };
  }
}

export function writeCleanShutdown(files: Files, logDir: string, { brokerEpoch, logs }: CleanShutdown): Promise<void> {
  const known = logs.size === 0 ? {} : { logsVersion: LOGS_VERSION, logs: Object.fromEntries(logs) };
  return new AtomicFile(files, logDir, CLEAN_SHUTDOWN).write(
    JSON.stringify({ version: VERSION, brokerEpoch, ...known }),
  );
}
