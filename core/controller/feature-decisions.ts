import { ErrorCode } from '../protocol/errors.ts';
import { ACCEPTED, type Decision, type Outcome, refused } from './decision.ts';
import { ELR_FEATURE, recordsToEnableElr } from './eligible-leaders.ts';
import type { ClusterImage } from './image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';

/**
 * Pure decisions about feature levels (KIP-584, KIP-778, KIP-1022). The updates of a request are atomic.
 *
 * No supported downgrade loses metadata, so safe and unsafe downgrades behave the same.
 */
export interface SupportedFeature {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

export interface FeatureUpdate {
  readonly feature: string;
  readonly level: number;
  /** 1 is upgrade, 2 safe downgrade, 3 unsafe downgrade. Other values are rejected. */
  readonly upgradeType: number;
}

const UPGRADE = 1;
const UNSAFE_DOWNGRADE = 3;

/** `minInSyncReplicas` is the controller's static setting. Enabling ELR makes it the cluster-level config. */
export function updateFeatures(
  image: ClusterImage,
  controllerId: number,
  supported: readonly SupportedFeature[],
  updates: readonly FeatureUpdate[],
  minInSyncReplicas = '1',
): Decision<Outcome> {
  const levels = new Map<string, number>();
  for (const { feature, level, upgradeType } of updates) {
    const current = levels.get(feature) ?? image.features.get(feature) ?? 0;
    const problem = updateProblem(image, controllerId, supported, { feature, level, upgradeType }, current);
    if (problem !== null) {
      const message = `The update failed for all features since the following feature had an error: Invalid update version ${level} for feature ${feature}. ${problem}`;
      return { records: [], response: refused(ErrorCode.INVALID_UPDATE_VERSION, message) };
    }
    levels.set(feature, level);
  }
  return { records: featureRecords(image, levels, minInSyncReplicas), response: ACCEPTED };
}

/** Why a feature cannot go from the level `current` to that of the update, or null. */
export function updateProblem(
  image: ClusterImage,
  controllerId: number,
  supported: readonly SupportedFeature[],
  update: FeatureUpdate,
  current: number,
): string | null {
  return problemOf(controllerId, supported, update, current) ?? unsupportedBy(image, update.feature, update.level);
}

/** The records that finalize `levels`, and what these require. */
export function featureRecords(
  image: ClusterImage,
  levels: ReadonlyMap<string, number>,
  minInSyncReplicas: string,
): NewMetadataRecord[] {
  const records: NewMetadataRecord[] = [];
  for (const [name, featureLevel] of levels) {
    if ((image.features.get(name) ?? 0) === featureLevel) continue;
    if (name === ELR_FEATURE && featureLevel > 0) records.push(...recordsToEnableElr(image, minInSyncReplicas));
    records.push({ kind: 'featureLevel', name, featureLevel });
  }
  return records;
}

/** Every broker and controller must support the level. Nodes that registered no features are skipped. */
function unsupportedBy(image: ClusterImage, feature: string, level: number): string | null {
  if (level === 0) return null;
  const nodes = [
    ...[...image.controllers.values()].map((each) => ({ name: `Controller ${each.controllerId}`, ...each })),
    ...[...image.brokers.values()].map((each) => ({ name: `Broker ${each.brokerId}`, ...each })),
  ];
  for (const { name, features } of nodes) {
    if (features.length === 0) continue;
    const range = features.find((each) => each.name === feature);
    if (range === undefined) return `${name} does not support this feature.`;
    const { minSupportedVersion, maxSupportedVersion } = range;
    if (level < minSupportedVersion || level > maxSupportedVersion) {
      return `${name} only supports versions ${minSupportedVersion}-${maxSupportedVersion}`;
    }
  }
  return null;
}

function problemOf(
  controllerId: number,
  supported: readonly SupportedFeature[],
  { feature, level, upgradeType }: FeatureUpdate,
  current: number,
): string | null {
  if (upgradeType < UPGRADE || upgradeType > UNSAFE_DOWNGRADE) {
    return 'The controller does not support the given upgrade type.';
  }
  if (level < 0) return 'A feature version cannot be less than 0.';
  const range = supported.find((each) => each.name === feature);
  if (range === undefined) {
    return level === 0 ? null : `Local controller ${controllerId} does not support this feature.`;
  }
  if (level < range.minVersion || level > range.maxVersion) {
    return `Local controller ${controllerId} only supports versions ${range.minVersion}-${range.maxVersion}`;
  }
  if (level < current && upgradeType === UPGRADE) {
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";
  }
  if (level > current && upgradeType !== UPGRADE) return "Can't downgrade to a newer version.";
  return null;
}
