import { join } from 'node:path';
import { useCommandConfig } from '@mqlab/core/cli/kit/command-ports.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { REPORTS_OUT } from '@mqlab/reports/reports-folder.ts';
import { Command } from 'commander';
import { checkedTopicPrefix, TOPIC_PREFIX_HELP } from '../cleanup/topic-prefix.ts';
import { withCleanup } from '../cleanup/with-cleanup.ts';
import type { ReportWriter } from './report-writer.ts';

const PARTS = ['starts', 'throughput', 'connections'] as const;

interface ScaleFlags {
  readonly quick?: boolean;
  readonly only?: string;
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly topicPrefix?: string;
  readonly system?: string;
  readonly out: string;
  readonly json?: boolean;
}

/** `mqlab bench scale`: what many partitions, topics and connections cost a node. */
export function benchScaleCommand(writeReports: ReportWriter): Command {
  return new Command('scale')
    .description('what many partitions, topics and connections cost a node')
    .option('--quick', 'fewer sizes, shorter runs')
    .option('--only <parts>', `some of ${PARTS.join(', ')}`)
    .option('--bootstrap-server <host:port>', 'measure throughput on an existing cluster')
    .option('--topic-prefix <prefix>', TOPIC_PREFIX_HELP)
    .option(
      '--command-config <file>',
      "a properties file with that server's security: security.protocol, sasl.*, ssl.*",
    )
    .option('--system <name>', 'what that server is, for the report')
    .option('--out <dir>', 'where the report is written', REPORTS_OUT)
    .option('--json', 'one JSON object a line for each result')
    .action((flags: ScaleFlags) => withCleanup(() => run(flags, writeReports)));
}

async function run(flags: ScaleFlags, writeReports: ReportWriter): Promise<void> {
  const { runScale } = await import('../scale/run-scale.ts');
  const { formatQuantity } = await import('@mqlab/reports/index.ts');
  if (flags.commandConfig !== undefined) useCommandConfig(flags.commandConfig);
  const parts = new Set<string>(flags.only?.split(',') ?? PARTS);
  for (const part of parts) {
    if (!PARTS.some((each) => each === part)) throw new UsageError(`--only ${part}: some of ${PARTS.join(', ')}`);
  }
  const progress = new Progress();
  const data = await runScale({
    profile: flags.quick === true ? 'quick' : 'full',
    parts: parts as Set<(typeof PARTS)[number]>,
    bootstrap: flags.bootstrapServer,
    commandConfig: flags.commandConfig,
    topicPrefix: flags.topicPrefix === undefined ? undefined : checkedTopicPrefix(flags.topicPrefix),
    system: flags.system,
    replay: `npx mqlab bench scale${flags.quick === true ? ' --quick' : ''}${flags.only === undefined ? '' : ` --only ${flags.only}`}`,
    progress: (text) => progress.show('bench scale', 0, 0, text),
  });
  progress.clear();
  for (const result of data.results) {
    if (flags.json) console.log(JSON.stringify(result));
    else {
      const spread = `${formatQuantity(result.min, result.unit)} … ${formatQuantity(result.max, result.unit)}`;
      const figure = `${formatQuantity(result.median, result.unit)} (${spread})`;
      console.log(`${`${result.workload}, ${result.metric}`.padEnd(84)} ${figure}`);
    }
  }
  await writeReports(flags.out, { runs: [data] });
  if (!flags.json) console.log(`read ${join(flags.out, `bench-${data.bench}.md`)} or ${join(flags.out, 'index.html')}`);
}
