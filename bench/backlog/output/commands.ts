/** The commands of an action, for Kafka's scripts. mqlab never runs them. */

import type { ClientFlags } from '@mqlab/core/cli/kit/client-options.ts';
import { posixWord } from '@mqlab/core/support/shell-word.ts';
import type { Action, TopicChange } from '../remedy/actions.ts';
import { isEmpty } from '../remedy/safeguards.ts';

export const pairsOf = (settings: object): string[] => Object.entries(settings).map((entry) => entry.join('='));

export function kafkaCommands(action: Action, { bootstrapServer, commandConfig }: ClientFlags): string[] {
  const server = ['--bootstrap-server', bootstrapServer?.replace(/[^,]*@/g, '') ?? 'HOST:PORT'];
  const config = commandConfig === undefined ? [] : ['--command-config', commandConfig];
  const script = (name: string, ...args: readonly (string | number)[]): string =>
    [`kafka-${name}.sh`, ...server, ...config, ...args].map((word) => posixWord(String(word))).join(' ');
  const describe = (group: string): string => script('consumer-groups', '--describe', '--group', group);
  const reset = (group: string, ...args: string[]): string =>
    script('consumer-groups', '--reset-offsets', '--group', group, ...args);
  const alter = (change: TopicChange, settings: object): string => {
    const entity = ['--entity-type', 'topics', '--entity-name', change.topic];
    return isEmpty(change)
      ? script('configs', '--describe', '--all', ...entity)
      : script('configs', '--alter', ...entity, '--add-config', pairsOf(settings).join());
  };
  switch (action.kind) {
    case 'raise-retention':
    case 'delay-compaction':
      return action.changes.map((each) => alter(each, each.to));
    case 'restore':
      return action.changes.map((each) => alter(each, each.from));
    case 'create-topic': {
      const shape = ['--partitions', action.partitions, '--replication-factor', action.replicas];
      const configs = pairsOf(action.settings).flatMap((each) => ['--config', each]);
      return [script('topics', '--create', '--topic', action.topic, ...shape, ...configs)];
    }
    case 'delete-topic':
      // Here the topic is a regular expression.
      return [script('topics', '--delete', '--topic', action.topic.replaceAll('.', '\\.'))];
    case 'stop':
      return action.role === 'workers' ? [] : [`${describe(action.group)} --state`];
    case 'watch':
      return action.groups.map(describe);
    case 'drain':
      return [describe(action.group)];
    case 'save-offsets': {
      const { group, file, copyTo } = action;
      // A second run must not replace the file. With --topic, a partition without a commit would get its log end offset.
      const save = `(set -C; ${reset(group, '--all-topics', '--to-current', '--dry-run', '--export')} > ${file})`;
      return copyTo === null
        ? [save]
        : [`${save} &&`, reset(copyTo, '--from-file', file, '--execute'), describe(copyTo)];
    }
    case 'skip-to-end':
      // --all-topics would leave out the partitions without a commit.
      return [reset(action.group, ...action.topics.flatMap((each) => ['--topic', each]), '--to-latest', '--execute')];
    default:
      return [];
  }
}
