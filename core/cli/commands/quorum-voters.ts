import type { Command } from 'commander';
import type { NewRaftVoter } from '../../client/admin/cluster.ts';
import { addressText } from '../../ports/address.ts';
import { UsageError } from '../../support/usage-error.ts';
import { command, flag } from '../kit/flags.ts';
import { say } from '../kit/output.ts';
import { readProperties } from '../kit/text-file.ts';
import { directoryIdOf } from '../values/directory-id.ts';
import { type QuorumFlags, quorumFlags, withQuorum } from './quorum-calls.ts';

/** `mqlab quorum add-controller` and `remove-controller`, with the flags and output of kafka-metadata-quorum. */
interface Flags extends QuorumFlags {
  readonly dryRun?: boolean;
  readonly controllerId?: string;
  readonly controllerDirectoryId?: string;
}

export function voterCommands(): Command[] {
  const dryRun = () => flag('--dry-run', 'Print the change, without contacting the cluster');
  return [
    command({
      name: 'add-controller',
      about: 'Make a running controller a voter. --command-config is its server.properties file',
      flags: [...quorumFlags(), dryRun()],
    }).action(add),
    command({
      name: 'remove-controller',
      about: 'Remove a controller from the voters',
      flags: [
        ...quorumFlags(),
        flag('-i, --controller-id <id>', 'Node ID of the controller'),
        flag('-d, --controller-directory-id <id>', 'Its directory ID, as in describe --replication'),
        dryRun(),
      ],
    }).action(remove),
  ];
}

async function add(flags: Flags): Promise<void> {
  const voter = await voterOf(flags.commandConfig);
  if (!flags.dryRun)
    await withQuorum({ ...flags, isNodeConfig: true }, (calls, { addRaftVoter }) => addRaftVoter(calls, voter, {}));
  const endpoints = voter.listeners.map((each) => `${each.name}://${addressText(each)}`).join(', ');
  const verb = flags.dryRun ? 'DRY RUN of adding' : 'Added';
  say(`${verb} controller ${voter.nodeId} with directory id ${voter.directoryId} and endpoints: ${endpoints}`);
}

/** The file can also have client settings, so it is not validated as a whole. */
async function voterOf(path: string | undefined): Promise<NewRaftVoter> {
  if (path === undefined) throw new UsageError("--command-config is required: the new controller's server.properties");
  const { ConfigValues } = await import('../../broker/config/values.ts');
  const { ownVoterOf } = await import('../../broker/quorum-start.ts');
  const { readMetaProperties } = await import('../../log/log-directory.ts');
  const { realPorts } = await import('../../ports/real/ports.ts');
  const config = new ConfigValues(readProperties('--command-config', path));
  const ports = realPorts();
  const { listeners = [] } = ownVoterOf(config, '', ports.environment);
  if (!config.isController || listeners.length === 0) {
    throw new UsageError(
      `--command-config ${path}: expected the file of a controller, with process.roles, listeners and controller.listener.names`,
    );
  }
  const meta = readMetaProperties(ports.files, config.metadataLogDir);
  if (meta === null || meta.directoryId === '') {
    throw new Error(
      `${config.metadataLogDir} has no meta.properties with a directory.id. Format and start the controller, and run this command on its machine.`,
    );
  }
  return { nodeId: meta.nodeId, directoryId: meta.directoryId, listeners };
}

async function remove(flags: Flags): Promise<void> {
  const { controllerId = '', controllerDirectoryId } = flags;
  if (!/^\d{1,9}$/.test(controllerId)) throw new UsageError('--controller-id is required: the node ID, such as 1');
  if (controllerDirectoryId === undefined) {
    throw new UsageError('--controller-directory-id is required; mqlab quorum describe --replication lists the IDs');
  }
  const directoryId = directoryIdOf('--controller-directory-id', controllerDirectoryId);
  const voter = { nodeId: Number(controllerId), directoryId };
  if (!flags.dryRun) await withQuorum(flags, (calls, { removeRaftVoter }) => removeRaftVoter(calls, voter, {}));
  const verb = flags.dryRun ? 'DRY RUN of removing' : 'Removed';
  say(`${verb} KRaft controller ${voter.nodeId} with directory id ${directoryId}`);
}
