import type { Command } from 'commander';
import type { Admin } from '../../client/admin/admin.ts';
import type { FeatureUpdate } from '../../client/admin/cluster.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, type Flag, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { sayRows } from '../kit/rows.ts';
import {
  dependenciesOf,
  featureLevel,
  featuresOf,
  LATEST_METADATA_VERSION,
  METADATA_FEATURE,
  metadataVersionOf,
  releaseOf,
} from '../values/release-features.ts';

/** `mqlab features`: the counterpart of kafka-features. */
interface DescribeFlags extends ClientFlags {
  readonly nodeId?: string;
  readonly json?: boolean;
}

interface ChangeFlags extends ClientFlags {
  readonly feature?: readonly string[];
  readonly releaseVersion?: string;
  readonly unsafe?: boolean;
  readonly dryRun?: boolean;
}

export function featuresCommand(): Command {
  const controller = () =>
    refused('--bootstrap-controller <server>', 'use --bootstrap-server; brokers forward requests to the controller');
  const servers = () => [...serverFlags(), controller()];
  const features = command({ name: 'features', about: 'Describe and change feature levels', flags: servers() });
  features.addCommand(
    command({
      name: 'describe',
      about: 'Show the supported and finalized levels of each feature',
      flags: [...servers(), flag('--node-id <id>', 'Query this broker (default: any broker)'), jsonFlag('feature')],
    }).action((flags: DescribeFlags) => withAdmin('features', flags, (admin) => describe(admin, flags))),
  );
  const change = (name: string, about: string, own: readonly Flag[]) => {
    const made = command({
      name,
      about,
      flags: [
        ...servers(),
        flag(
          '--feature <name=level>',
          'Feature and level, such as group.version=1. For disable, only the name (repeatable)',
        ).many(),
        ...own,
        flag('--dry-run', 'Validate the change without applying it'),
      ],
    });
    features.addCommand(made);
    return made;
  };
  const release = () =>
    flag('--release-version <release>', 'Use the feature levels of this Kafka release, such as 4.0')
      .also('--metadata')
      .not('--feature');
  const unsafe = () => flag('--unsafe', 'Downgrade even if metadata would be lost');
  change('upgrade', 'Upgrade features', [release()]).action((flags: ChangeFlags) => update('upgrade', flags));
  change('downgrade', 'Downgrade features', [release(), unsafe()]).action((flags: ChangeFlags) =>
    update('downgrade', flags),
  );
  change('disable', 'Disable features by setting them to level 0', [unsafe()]).action((flags: ChangeFlags) =>
    update('disable', flags),
  );
  for (const each of releaseCommands()) features.addCommand(each);
  return features;
}

/** The subcommands that need no cluster. `mqlab storage` has them too. */
export function releaseCommands(): Command[] {
  return [
    command({
      name: 'version-mapping',
      about: 'Show the feature levels of a Kafka release',
      flags: [
        flag('-r, --release-version <release>', 'Kafka release, such as 4.0 (default: the latest)'),
        jsonFlag('feature'),
      ],
    }).action((flags: { releaseVersion?: string; json?: boolean }) => {
      const version =
        flags.releaseVersion === undefined
          ? LATEST_METADATA_VERSION
          : metadataVersionOf('--release-version', flags.releaseVersion);
      for (const each of featuresOf(version)) {
        if (flags.json) sayJson(each);
        else say(`${each.name}=${each.level}${each.name === METADATA_FEATURE ? ` (${releaseOf(each.level)})` : ''}`);
      }
    }),
    command({
      name: 'feature-dependencies',
      about: 'Show the dependencies of a feature level',
      flags: [
        flag(
          '-f, --feature <name=level>',
          'Feature and level, such as group.version=1. For disable, only the name (repeatable)',
        ).many(),
        jsonFlag('feature'),
      ],
    }).action((flags: { feature?: readonly string[]; json?: boolean }) => {
      if (flags.feature === undefined) throw new UsageError('--feature is required');
      const levels = flags.feature.map((each) => featureLevel('--feature', each));
      for (const each of levels) {
        const needs = dependenciesOf('--feature', each);
        if (flags.json) sayJson({ ...each, needs });
        else say(`${each.name}=${each.level} ${needs === null ? 'has no dependencies.' : `requires:\n    ${needs}`}`);
      }
    }),
  ];
}

async function describe(admin: Admin, { nodeId, json }: DescribeFlags): Promise<void> {
  const brokerId = nodeId === undefined ? {} : { brokerId: wholeNumber('--node-id', nodeId, 0) };
  const { supported, finalized, finalizedEpoch } = await admin.describeFeatures(brokerId);
  const shown = (name: string, level: number): string | number =>
    !json && name === METADATA_FEATURE && level > 0 ? releaseOf(level) : level;
  const rows = [...supported]
    .sort()
    .map(([name, { min, max }]) => [
      name,
      shown(name, min),
      shown(name, max),
      shown(name, finalized.get(name)?.max ?? 0),
      finalizedEpoch < 0 ? null : finalizedEpoch,
    ]);
  sayRows(json, ['FEATURE', 'MIN-VERSION', 'MAX-VERSION', 'LEVEL', 'EPOCH'], rows, 'No features found.');
}

async function update(kind: 'upgrade' | 'downgrade' | 'disable', flags: ChangeFlags): Promise<void> {
  const updates = updatesOf(kind, flags);
  const type = kind === 'upgrade' ? 'upgrade' : flags.unsafe ? 'unsafe-downgrade' : 'safe-downgrade';
  await withAdmin('features', flags, async (admin) => {
    await admin.updateFeatures(
      updates.map((each) => ({ ...each, type })),
      { validateOnly: flags.dryRun === true },
    );
    for (const { name, level } of updates)
      say(`${name} ${flags.dryRun ? 'could be' : 'was'} ${kind}d to ${level}`.replace('disabled to 0', 'disabled'));
  });
}

function updatesOf(kind: 'upgrade' | 'downgrade' | 'disable', flags: ChangeFlags): readonly FeatureUpdate[] {
  const { feature = [], releaseVersion } = flags;
  if (releaseVersion !== undefined) {
    const levels = featuresOf(metadataVersionOf('--release-version', releaseVersion));
    return kind === 'upgrade' ? levels.filter(({ level }) => level > 0) : levels;
  }
  if (feature.length === 0)
    throw new UsageError(kind === 'disable' ? '--feature is required' : '--feature or --release-version is required');
  if (kind !== 'disable') return feature.map((each) => featureLevel('--feature', each));
  const named = feature.find((each) => each.includes('='));
  if (named !== undefined) throw new UsageError(`--feature ${named}: disable expects a feature name without a level`);
  return feature.map((name) => ({ name, level: 0 }));
}
