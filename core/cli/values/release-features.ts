import { UsageError } from '../../support/usage-error.ts';

/**
 * The feature levels of Apache Kafka releases (KIP-584), as of Kafka 4.3: the metadata.version of each release, and the
 * release in which each level of the other features became the default.
 */
const METADATA_VERSIONS = [
  ...['3.3-IV3', '3.4-IV0', '3.5-IV0', '3.5-IV1', '3.5-IV2', '3.6-IV0', '3.6-IV1', '3.6-IV2', '3.7-IV0', '3.7-IV1'],
  ...['3.7-IV2', '3.7-IV3', '3.7-IV4', '3.8-IV0', '3.9-IV0', '4.0-IV0', '4.0-IV1', '4.0-IV2', '4.0-IV3', '4.1-IV0'],
  ...['4.1-IV1', '4.2-IV0', '4.2-IV1', '4.3-IV0'],
];
const FIRST_LEVEL = 7;
export const METADATA_FEATURE = 'metadata.version';

/** By feature: the release in which each level above 0 became the default. */
const SINCE: Readonly<Record<string, readonly string[]>> = {
  'kraft.version': ['3.9-IV0'],
  'transaction.version': ['4.0-IV2', '4.0-IV2'],
  'group.version': ['4.0-IV0'],
  'eligible.leader.replicas.version': ['4.1-IV0'],
  'share.version': ['4.2-IV0'],
  'streams.version': ['4.2-IV1'],
};
/** Feature levels that depend on another feature. */
const NEEDS: Readonly<Record<string, string>> = {
  'eligible.leader.replicas.version=1': `${METADATA_FEATURE}=23 (4.0-IV1)`,
};

interface FeatureLevel {
  readonly name: string;
  readonly level: number;
}

/** Maps 25 to `4.0-IV3`. Returns the number itself if no release has that level. */
export function releaseOf(metadataVersion: number): string {
  return METADATA_VERSIONS[metadataVersion - FIRST_LEVEL] ?? String(metadataVersion);
}

/** Accepts `4.0-IV1`, or `4.0` for the last metadata version of that release. */
export function metadataVersionOf(flag: string, release: string): number {
  const at = METADATA_VERSIONS.findLastIndex((each) => each === release || each.startsWith(`${release}-`));
  if (at >= 0) return FIRST_LEVEL + at;
  throw new UsageError(
    `${flag} ${release}: expected ${METADATA_VERSIONS[0]} to ${METADATA_VERSIONS.at(-1)}, or a release such as 4.0`,
  );
}

/** Returns the default feature levels at a metadata version. */
export function featuresOf(metadataVersion: number): readonly FeatureLevel[] {
  const levels = Object.entries(SINCE).map(([name, since]) => ({
    name,
    level: since.filter((release) => METADATA_VERSIONS.indexOf(release) + FIRST_LEVEL <= metadataVersion).length,
  }));
  return [{ name: METADATA_FEATURE, level: metadataVersion }, ...levels];
}

export const LATEST_METADATA_VERSION = FIRST_LEVEL + METADATA_VERSIONS.length - 1;

/** Parses `group.version=1`. */
export function featureLevel(flag: string, text: string): FeatureLevel {
  const match = /^\s*([\w.]+)\s*=\s*(\d{1,5})\s*$/.exec(text);
  if (match === null) throw new UsageError(`${flag} ${text}: expected FEATURE=LEVEL, such as group.version=1`);
  return { name: match[1]!, level: Number(match[2]) };
}

/** Returns the dependency of a feature level, or null if it has none. */
export function dependenciesOf(flag: string, { name, level }: FeatureLevel): string | null {
  const levels = name === METADATA_FEATURE ? LATEST_METADATA_VERSION : SINCE[name]?.length;
  if (levels === undefined)
    throw new UsageError(
      `${flag} ${name}=${level}: unknown feature; expected one of ${[METADATA_FEATURE, ...Object.keys(SINCE)].join(', ')}`,
    );
  if (level > levels) throw new UsageError(`${flag} ${name}=${level}: the highest level is ${levels}`);
  return NEEDS[`${name}=${level}`] ?? null;
}
