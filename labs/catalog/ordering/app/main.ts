/**
 * The consumer application as a child process: `node main.ts '{…}'`. It shuts down cleanly on SIGTERM or on a request
 * from its parent, and exits when the parent does.
 */
import { flushCompileCache } from 'node:module';
import { onLifelineEnd, onShutdownRequest } from '@mqlab/core/local-cluster/lifeline.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import type { ClientName } from '../../../kit/drivers/driver.ts';
import { loadDriver } from '../../../kit/drivers/load-driver.ts';
import { type CommitPolicyName, commitPolicy } from './commit-policies.ts';
import { ProcessJournal } from './process-journal.ts';
import { Reader, type ReaderSettings } from './reader.ts';
import { type DispatcherName, dispatcherOf } from './setup.ts';
import { onDemand, openThreadWorkers } from './thread-workers.ts';

export interface ProcessSettings {
  readonly bootstrap: string;
  readonly client: ClientName;
  readonly reader: ReaderSettings;
  readonly dispatcher: DispatcherName;
  readonly policy: CommitPolicyName;
  readonly workers: number;
  readonly queueRecordsMax: number;
  readonly journal: string;
  /** The processing time, by record number. */
  readonly workMs: readonly number[];
}

const THREADS_MIN = 4;

const settings = JSON.parse(process.argv[2]!) as ProcessSettings;
const driver = await loadDriver(settings.client, realPorts(), settings.bootstrap);
// The process may be killed, and the next one should start from the cache.
flushCompileCache();
// A plan has few records, so most of a large number of workers would never use their thread.
const threadCount = Math.min(settings.workers, Math.max(THREADS_MIN, settings.workMs.length));
const threads = await openThreadWorkers(threadCount, {
  journal: settings.journal,
  kind: 'wait',
  amounts: settings.workMs,
  each: 1,
});
const dispatcher = dispatcherOf(
  settings.dispatcher,
  onDemand(settings.workers, threads.workers),
  settings.queueRecordsMax,
);
const reader = new Reader(
  settings.reader,
  dispatcher,
  () => commitPolicy(settings.policy),
  new ProcessJournal(settings.journal),
);
process.on('SIGTERM', () => reader.stop());
onShutdownRequest(() => reader.stop());
onLifelineEnd(() => process.exit(1));
await reader.run(driver);
await threads.close();
process.exit(0);
