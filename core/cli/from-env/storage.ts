/**
 * Prepares the log directories for `--from-env`, as an image does with `kafka-storage format --ignore-formatted`.
 *
 * A path in a variable was written for a container. On this machine it may hold the data of another broker, which
 * retention would then delete. So it must be new, or have the marker file that an earlier start left there.
 */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBootstrapFile } from '../../broker/bootstrap-file.ts';
import type { BrokerConfig } from '../../broker/config/broker-config.ts';
import { newId } from '../../controller/controller.ts';
import { formatLogDir } from '../../local-cluster/cluster-layout.ts';
import { readMetaProperties } from '../../log/log-directory.ts';
import type { Ports } from '../../ports/ports.ts';
import { SCRAM, SCRAM_ITERATIONS_MIN, saltedPasswordOf, scramCredential } from '../../security/scram.ts';
import { UsageError } from '../../support/usage-error.ts';
import { formatQuorum, quorumFormatOf } from '../values/quorum-format.ts';
import type { ContainerSetup } from './container-setup.ts';

const MARKER = '.mqlab';
const SALT_BYTES = 16;

export async function prepareStorage(setup: ContainerSetup, config: BrokerConfig, ports: Ports): Promise<void> {
  const { files, random, clock } = ports;
  const { clusterId, scramUsers } = setup;
  const { metadataLogDir } = config;
  const isNew = readMetaProperties(files, metadataLogDir) === null;
  const { initialControllers } = setup;
  const quorum = isNew && initialControllers ? quorumFormatOf(config, { initialControllers }, newId(random)) : null;
  if (quorum !== null && clusterId === undefined) {
    throw new UsageError('KAFKA_INITIAL_CONTROLLERS requires KAFKA_CLUSTER_ID, with the same value on every node');
  }
  claim(setup.containerDirectories);
  const directories = [...new Set([metadataLogDir, ...config.logDirs])];
  for (const directory of clusterId === undefined ? [] : directories) {
    const found = readMetaProperties(files, directory)?.clusterId ?? clusterId;
    if (found !== clusterId) throw new Error(`${directory} belongs to cluster ${found}, not ${clusterId}`);
  }
  if (!isNew) return;
  if (quorum !== null) await formatQuorum(ports, config, quorum);
  if (scramUsers.length > 0 && config.isController && !existsSync(join(metadataLogDir, 'bootstrap.checkpoint'))) {
    const records = scramUsers.flatMap(({ name, password, mechanism }) =>
      SCRAM.filter((scram) => scram.mechanism === mechanism).map((scram) => {
        const salt = random.bytes(SALT_BYTES);
        const key = saltedPasswordOf(scram, password, salt, SCRAM_ITERATIONS_MIN);
        const credential = scramCredential(scram, key, salt, SCRAM_ITERATIONS_MIN);
        return { kind: 'userScramCredential', name, mechanism: scram.type, ...credential } as const;
      }),
    );
    files.makeDirectory(metadataLogDir);
    await writeBootstrapFile(files, metadataLogDir, clock.now(), records);
  }
  if (clusterId !== undefined) formatLogDir(files, metadataLogDir, clusterId, config.nodeId, quorum?.directoryId);
}

function claim(directories: readonly string[]): void {
  const unmarked = directories.filter((directory) => !existsSync(join(directory, MARKER)));
  const advice = 'Choose the data directory with --data';
  try {
    const used = unmarked.find((each) => existsSync(each) && readdirSync(each).some((name) => name !== 'lost+found'));
    if (used !== undefined) throw new Error(`${used} has files that mqlab --from-env did not create`);
    for (const directory of unmarked) {
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, MARKER), '', { flag: 'a' });
    }
  } catch (error) {
    throw new UsageError(`cannot use the log directory in the environment: ${(error as Error).message}. ${advice}`);
  }
}
