import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { formatLogDir } from '../../local-cluster/cluster-layout.ts';
import { realEnvironment } from '../../ports/real/environment.ts';
import { KRAFT_FEATURE } from '../../quorum/control-batches.ts';
import { UsageError } from '../../support/usage-error.ts';
import { jsonFlag } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { readProperties } from '../kit/text-file.ts';
import type { QuorumFlags } from '../values/quorum-format.ts';
import { releaseCommands } from './features.ts';
import { scramRecord } from './storage-scram.ts';

/**
 * `mqlab storage`: the counterpart of kafka-storage. A broker formats an empty directory automatically, so `format` is
 * only needed for a dynamic quorum, or to choose the cluster ID, initial users or feature levels.
 */
interface FormatFlags extends QuorumFlags {
  readonly config?: string;
  readonly clusterId?: string;
  readonly ignoreFormatted?: boolean;
  readonly addScram?: readonly string[];
  readonly feature?: readonly string[];
}

export function storageCommand(): Command {
  const storage = command({
    name: 'storage',
    about: 'Format and inspect the log directories of a stopped node',
    flags: [],
  });
  const config = () => flag('-c, --config <file>', "The node's server.properties file");
  storage.addCommand(
    command({
      name: 'info',
      about: 'Show the cluster and node IDs in each log directory',
      flags: [config(), jsonFlag('log directory')],
    }).action(info),
  );
  storage.addCommand(
    command({
      name: 'format',
      about: 'Format the log directories of a node',
      flags: [
        config(),
        flag('-t, --cluster-id <id>', 'Cluster ID, such as one from random-uuid'),
        flag('-g, --ignore-formatted', 'Skip directories that are already formatted'),
        flag('-s, --standalone', 'Format the first controller of a dynamic quorum, as its only voter').not(
          '--initial-controllers',
          '--no-initial-controllers',
        ),
        flag(
          '-I, --initial-controllers <list>',
          'The voters of a new dynamic quorum, as comma-separated ID@HOST:PORT:DIRECTORY_ID. Use the same on each',
        ),
        flag('-N, --no-initial-controllers', 'Format a node that joins an existing quorum').not(
          '--initial-controllers',
        ),
        refused('-r, --release-version <release>', 'set individual features with --feature'),
        flag(
          '-f, --feature <name=level>',
          'Initial level of a feature, such as eligible.leader.replicas.version=0 (repeatable)',
        ).many(),
        flag(
          '-S, --add-scram <credential>',
          'Initial user: SCRAM-SHA-512=[name=NAME,password=…]. Use the same on every controller (repeatable)',
        ).many(),
      ],
    }).action(format),
  );
  storage.addCommand(
    command({ name: 'random-uuid', about: 'Print a random cluster ID', flags: [] }).action(async () => {
      const { newId } = await import('../../controller/controller.ts');
      const { realRandom } = await import('../../ports/real/random.ts');
      say(newId(realRandom()));
    }),
  );
  for (const each of releaseCommands()) storage.addCommand(each);
  return storage;
}

async function configOf(path: string | undefined) {
  if (path === undefined) throw new UsageError('--config is required: a server.properties file');
  const { BrokerConfig } = await import('../../broker/config/broker-config.ts');
  const given = readProperties('--config', path);
  const parsed = BrokerConfig.parse(given, realEnvironment());
  if (!parsed.ok) throw new UsageError(parsed.errors.join('\nmqlab: '));
  const { config } = parsed;
  return { config, folders: [...new Set([config.metadataLogDir, ...config.logDirs])].sort() };
}

function metaOf(folder: string): Record<string, string> | null {
  const path = join(folder, 'meta.properties');
  return existsSync(path) ? Object.fromEntries(readProperties('--config', path)) : null;
}

async function info(flags: { config?: string; json?: boolean }): Promise<void> {
  const { folders } = await configOf(flags.config);
  const metas = folders.map((folder) => ({ folder, meta: metaOf(folder) }));
  const problems = metas.filter(({ meta }) => meta === null).map(({ folder }) => `${folder} is not formatted.`);
  if (flags.json) for (const { folder, meta } of metas) sayJson({ logDir: folder, formatted: meta !== null, meta });
  else {
    say(`Found log directories:\n${folders.map((folder) => `  ${folder}`).join('\n')}\n`);
    for (const { folder, meta } of metas) {
      if (meta === null) continue;
      const pairs = Object.entries(meta).map(([name, value]) => `${name}=${value}`);
      say(`Found metadata of ${folder}: {${pairs.join(', ')}}`);
    }
  }
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

async function format(flags: FormatFlags): Promise<void> {
  const { config, folders } = await configOf(flags.config);
  const { realPorts } = await import('../../ports/real/ports.ts');
  const { files, random, clock } = realPorts();
  const users = (flags.addScram ?? []).map((text) => scramRecord(text, random));
  const levels = await featureLevels(flags.feature ?? []);
  const { clusterId } = flags;
  if (clusterId === undefined)
    throw new UsageError('--cluster-id is required; generate one with mqlab storage random-uuid');
  if (!/^[A-Za-z0-9_-]{1,64}$/.test(clusterId))
    throw new UsageError(
      `--cluster-id ${clusterId}: expected up to 64 letters, digits, _ or -; generate one with mqlab storage random-uuid`,
    );
  const { newId } = await import('../../controller/controller.ts');
  const { formatQuorum, quorumFormatOf } = await import('../values/quorum-format.ts');
  const quorum = quorumFormatOf(config, flags, newId(random));
  const kraftLevel = levels.get(KRAFT_FEATURE);
  levels.delete(KRAFT_FEATURE);
  if (kraftLevel !== undefined && config.isController && kraftLevel > 0 !== (quorum !== null))
    throw new UsageError(
      `--feature ${KRAFT_FEATURE}=${kraftLevel}: the level is 1 with controller.quorum.bootstrap.servers, and 0 otherwise`,
    );
  const formatted = folders.filter((folder) => metaOf(folder) !== null);
  const other = formatted.find((folder) => metaOf(folder)!['cluster.id'] !== clusterId);
  if (formatted.length > 0 && !flags.ignoreFormatted)
    throw new Error(
      `Log directory ${formatted[0]} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    );
  if (other !== undefined)
    throw new Error(`${other} belongs to cluster ${metaOf(other)!['cluster.id']}, not ${clusterId}`);
  const bootstrapFile = join(config.metadataLogDir, 'bootstrap.checkpoint');
  if (users.length > 0 && !formatted.includes(config.metadataLogDir) && existsSync(bootstrapFile))
    throw new Error(`Refusing to overwrite ${bootstrapFile}. Move it away, or use another directory.`);
  const { metadataLogDir } = config;
  if (quorum !== null && !formatted.includes(metadataLogDir)) await formatQuorum({ files, clock }, config, quorum);
  for (const folder of folders) {
    if (formatted.includes(folder)) continue;
    const directoryId = folder === metadataLogDir && quorum !== null ? quorum.directoryId : newId(random);
    formatLogDir(files, folder, clusterId, config.nodeId, directoryId);
    say(`Formatted ${folder} for node ${config.nodeId} of cluster ${clusterId}.`);
  }
  if (users.length + levels.size > 0 && !formatted.includes(metadataLogDir)) {
    const { writeBootstrapFile } = await import('../../broker/bootstrap-file.ts');
    await writeBootstrapFile(files, metadataLogDir, clock.now(), users, levels);
  }
  if (formatted.length === folders.length) say('All of the log directories are already formatted.');
}

async function featureLevels(given: readonly string[]): Promise<Map<string, number>> {
  const { isSupported, SUPPORTED_FEATURES } = await import('../../broker/features.ts');
  const levels = new Map<string, number>();
  for (const text of given) {
    const [, name = '', level] = /^([^=]+)=(\d+)$/.exec(text) ?? [];
    if (!isSupported(name, Number(level))) {
      const allowed = SUPPORTED_FEATURES.map((each) => `${each.name}=${each.minVersion}..${each.maxVersion}`);
      throw new UsageError(`--feature ${text}: expected one of ${allowed.join(', ')}`);
    }
    levels.set(name, Number(level));
  }
  return levels;
}
