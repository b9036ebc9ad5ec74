/**
 * A Kafka server on loopback whose records are stored by a learner's program. It is a standalone mqlab broker with some
 * handlers replaced (`handlers.ts`). The broker keeps the topics, producer ids and group membership.
 */
import { Broker } from '@mqlab/core/broker/broker.ts';
import { BrokerConfig } from '@mqlab/core/broker/config/broker-config.ts';
import { isInternalTopic } from '@mqlab/core/controller/topic-name.ts';
import type { Clock } from '@mqlab/core/ports/clock.ts';
import { type Address, NetworkError } from '@mqlab/core/ports/network.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { Disk } from '../host/disk.ts';
import type { Launch } from '../host/program.ts';
import { SINCE } from '../host/stages.ts';
import { openDataDirectory } from './data-directory.ts';
import { handlerAdapter } from './handlers.ts';
import { Mapping } from './mapping.ts';
import type { Report } from './messages.ts';
import { Supervisor } from './supervisor.ts';

export interface ServeOptions {
  readonly launch: Launch;
  /** The highest stage that the program has passed. */
  readonly stage: number;
  /** An absolute path. */
  readonly dataDir: string;
  readonly port: number;
  readonly retention: number;
  /** Of a topic that is created without a count. */
  readonly partitions: number;
  readonly report: Report;
  onStderr(text: string): void;
}

export interface CourseServer {
  readonly address: Address;
  /** The directory with the program's files. */
  readonly disk: string;
  /** A topic that existed at startup, if any. */
  readonly topic: string | undefined;
  readonly program: Pick<Supervisor, 'pid' | 'failed'>;
  close(): Promise<void>;
}

const REPORT_WINDOW = { ms: 10_000, messagesMax: 50 };

/** @throws UsageError, or ServeFailure if the program does not recover. */
export async function startServer(options: ServeOptions): Promise<CourseServer> {
  const { launch, stage, dataDir, port, retention, onStderr } = options;
  if (stage < SINCE.partitions && options.partitions > 1)
    throw new UsageError(`--partitions ${options.partitions}: expected 1 before stage ${SINCE.partitions}`);
  // log.dirs is a comma-separated list.
  if (dataDir.includes(',')) throw new UsageError(`--data-dir ${dataDir}: expected a path without a comma`);
  const ports = realPorts();
  const { files, clock } = ports;
  const directory = await openDataDirectory(files, dataDir, { stage, retention });
  const disk = new Disk(files, directory.disk);
  const program = new Supervisor({ launch, clock, disk, retention, report: options.report, onStderr });
  let broker: Broker | undefined;
  const close = async (): Promise<void> => {
    await Promise.all([broker?.shutdown(), program.close()]);
    directory.lock.release();
  };
  try {
    const report = withoutRepeats(options.report, clock);
    const mapping = new Mapping(files, dataDir, report);
    await program.start();
    broker = new Broker({
      ports,
      config: configOf(options, directory.kafka),
      adaptHandler: handlerAdapter({ program, mapping, report }, stage),
      onLog: (line) => report({ en: `mqlab: ${line}`, zh: `mqlab: ${line}` }),
    });
    const address = await broker.start();
    const topic = broker
      .inspect()
      .partitions()
      .find((each) => !isInternalTopic(each.topic))?.topic;
    return { address, disk: directory.disk, topic, program, close };
  } catch (error) {
    await close();
    if (!(error instanceof NetworkError)) throw error;
    const problem = error.code === 'EADDRINUSE' ? 'the port is in use' : `cannot listen (${error.code})`;
    throw new UsageError(`--port ${port}: ${problem}. Choose another, or 0 for a free port`);
  }
}

function configOf({ port, partitions }: ServeOptions, logDir: string): BrokerConfig {
  const settings = {
    listeners: `PLAINTEXT://127.0.0.1:${port}`,
    'log.dirs': logDir,
    'num.partitions': String(partitions),
    'offsets.topic.num.partitions': '1',
    // The program's offsets never expire, so their groups must stay listed.
    'offsets.retention.minutes': String(2 ** 31 - 1),
    'group.initial.rebalance.delay.ms': '0',
    'max.connections': '1000',
  };
  const parsed = BrokerConfig.parse(new Map(Object.entries(settings)));
  if (!parsed.ok) throw new UsageError(parsed.errors.join('\n'));
  return parsed.config;
}

/** Clients retry a failed request many times per second. */
function withoutRepeats(report: Report, clock: Clock): Report {
  const seen = new Set<string>();
  let untilMs = Number.NEGATIVE_INFINITY;
  return (message) => {
    if (clock.monotonic() > untilMs) {
      seen.clear();
      untilMs = clock.monotonic() + REPORT_WINDOW.ms;
    }
    if (seen.has(message.en) || seen.size >= REPORT_WINDOW.messagesMax) return;
    seen.add(message.en);
    report(message);
  };
}
