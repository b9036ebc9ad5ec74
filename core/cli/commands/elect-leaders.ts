import type { Command } from 'commander';
import type { ElectionType } from '../../client/admin/partitions.ts';
import { ClientError } from '../../client/client-error.ts';
import type { TopicPartition } from '../../client/consumer/topic-partition.ts';
import { oneOf, UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { readPartitions } from '../values/partition-files.ts';

/** `mqlab elect-leaders`: the counterpart of kafka-leader-election. */
interface Flags extends ClientFlags {
  readonly electionType?: string;
  readonly topic?: string;
  readonly partition?: string;
  readonly allTopicPartitions?: boolean;
  readonly pathToJsonFile?: string;
  readonly json?: boolean;
}

const SCOPES = ['--topic', '--all-topic-partitions', '--path-to-json-file'];

export function electLeadersCommand(): Command {
  const [server, config] = serverFlags();
  const scope = (flags: string, about: string) => {
    const made = flag(flags, about);
    return made.not(...SCOPES.filter((each) => each !== made.long));
  };
  return command({
    name: 'elect-leaders',
    about: 'Trigger a preferred or unclean leader election',
    examples: [
      'mqlab elect-leaders --bootstrap-server localhost:9092 --election-type preferred --all-topic-partitions',
    ],
    flags: [
      server!,
      config!.also('--admin.config'),
      flag(
        '--election-type <type>',
        'Either preferred (elect the first replica) or unclean (if there is no leader, elect one outside the ISR)',
      ),
      scope('--topic <name>', 'Topic of the partition'),
      flag('--partition <n>', 'Partition number').with('--topic'),
      scope('--all-topic-partitions', 'Elect leaders for all partitions that need an election'),
      scope(
        '--path-to-json-file <file>',
        'Read the partitions from a file: {"partitions":[{"topic":"t","partition":0}]}',
      ),
      jsonFlag('partition'),
    ],
  }).action(run);
}

async function run(flags: Flags): Promise<void> {
  const { electionType, topic, partition, pathToJsonFile: path } = flags;
  if (electionType === undefined) throw new UsageError('--election-type is required: preferred or unclean');
  const type: ElectionType = oneOf('--election-type', electionType.toLowerCase(), ['preferred', 'unclean']);
  if (topic !== undefined && partition === undefined) throw new UsageError('--topic requires --partition');
  if (topic === undefined && path === undefined && !flags.allTopicPartitions)
    throw new UsageError(`one of ${SCOPES.join(', ')} is required`);
  const places: readonly TopicPartition[] | null =
    topic !== undefined
      ? [{ topic, partition: wholeNumber('--partition', partition!, 0) }]
      : path !== undefined
        ? readPartitions('--path-to-json-file', path)
        : null;
  await withAdmin('elect-leaders', flags, async (admin) => {
    const results = await admin.electLeadersEach(type, places);
    const failures: string[] = [];
    for (const [key, result] of results) {
      const isNeedless = result instanceof ClientError && result.kind === 'ELECTION_NOT_NEEDED';
      if (result instanceof ClientError && !isNeedless) failures.push(result.message);
      else if (flags.json) sayJson({ partition: key, elected: !isNeedless });
      else say(isNeedless ? `${key}: no election needed` : `${key}: completed ${type} leader election`);
    }
    if (results.size === 0 && !flags.json) say('No partition needs an election.');
    if (failures.length > 0) throw new Error(failures.join('\n'));
  });
}
