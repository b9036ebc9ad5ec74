import { ELR_FEATURE } from '../controller/eligible-leaders.ts';
import type { FeatureRange } from '../controller/registration.ts';
import { DYNAMIC_KRAFT_VERSION, KRAFT_FEATURE } from '../quorum/control-batches.ts';

/**
 * The supported features (KIP-584). Clients change their behavior based on finalized levels, so only implemented
 * features are listed.
 *
 * - transaction.version 2 (KIP-890): ending a transaction bumps the epoch, and a write adds its partition implicitly.
 * - group.version 1 (KIP-848): the consumer group protocol.
 * - share.version 1 (KIP-932): share groups.
 * - eligible.leader.replicas.version 1 (KIP-966): enabled in new clusters, as in Kafka 4.1 and later.
 * - kraft.version 1 (KIP-853): a dynamic quorum. The quorum has its level, and the metadata image does not.
 * - metadata.version 25 (Kafka 4.0): the level at which the records in `controller/records/` are written.
 */
interface SupportedFeature {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

const METADATA_VERSION = 25;
const TRANSACTION_VERSION = 2;
const GROUP_VERSION = 1;
const SHARE_VERSION = 1;
const ELR_VERSION = 1;

export const SUPPORTED_FEATURES: readonly SupportedFeature[] = [
  { name: 'metadata.version', minVersion: METADATA_VERSION, maxVersion: METADATA_VERSION },
  { name: 'transaction.version', minVersion: 0, maxVersion: TRANSACTION_VERSION },
  { name: 'group.version', minVersion: 0, maxVersion: GROUP_VERSION },
  { name: 'share.version', minVersion: 0, maxVersion: SHARE_VERSION },
  { name: ELR_FEATURE, minVersion: 0, maxVersion: ELR_VERSION },
  { name: KRAFT_FEATURE, minVersion: 0, maxVersion: DYNAMIC_KRAFT_VERSION },
];

export const FINALIZED_FEATURES: ReadonlyMap<string, number> = new Map([
  ['metadata.version', METADATA_VERSION],
  ['transaction.version', TRANSACTION_VERSION],
  ['group.version', GROUP_VERSION],
  ['share.version', SHARE_VERSION],
  [ELR_FEATURE, ELR_VERSION],
]);

/** The levels in the metadata image, and that of the quorum. A level of 0 is omitted. */
export function finalizedLevels(inImage: ReadonlyMap<string, number>, isDynamic: boolean): ReadonlyMap<string, number> {
  return isDynamic ? new Map([...inImage, [KRAFT_FEATURE, DYNAMIC_KRAFT_VERSION]]) : inImage;
}

export function isSupported(feature: string, level: number): boolean {
  return SUPPORTED_FEATURES.some(
    ({ name, minVersion, maxVersion }) => name === feature && level >= minVersion && level <= maxVersion,
  );
}

/** The ranges that a broker sends in its registration. */
export function supportedRanges(): FeatureRange[] {
  return SUPPORTED_FEATURES.map(({ name, minVersion, maxVersion }) => ({
    name,
    minSupportedVersion: minVersion,
    maxSupportedVersion: maxVersion,
  }));
}

/**
 * The ranges of a standalone broker, widened to include the levels already finalized in its data directory. A newer
 * Kafka may have finalized them. No other node depends on them, and the features they enable are not used.
 */
export function rangesFor(finalized: ReadonlyMap<string, number>): FeatureRange[] {
  const ranges = new Map(supportedRanges().map((each) => [each.name, each]));
  for (const [name, level] of finalized) {
    const known = ranges.get(name);
    ranges.set(name, {
      name,
      minSupportedVersion: Math.min(known?.minSupportedVersion ?? 0, level),
      maxSupportedVersion: Math.max(known?.maxSupportedVersion ?? 0, level),
    });
  }
  return [...ranges.values()];
}
