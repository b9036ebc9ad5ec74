import { ErrorCode } from '../protocol/errors.ts';
import { ZERO_UUID } from '../protocol/writer.ts';
import { leaderUpdates, type UncleanAllowed } from './broker-facts.ts';
import { ACCEPTED, CHANGES_PER_BATCH_MAX, type Decision, type Outcome, refused } from './decision.ts';
import type { ClusterImage } from './image.ts';
import { directoryIdOf, UNASSIGNED_DIRECTORY } from './partition-image.ts';
import type { NewMetadataRecord } from './records/metadata-record.ts';
import type { BrokerRegistration, FeatureRange } from './registration.ts';

/**
 * Pure decisions about registering brokers and controllers, and unregistering brokers (KIP-631, KIP-919).
 *
 * Invariant: a new broker incarnation starts fenced and leads nothing. It regains leadership only in a new leader
 * epoch, because its log may have lost its tail and consumers must be able to detect that (KIP-320).
 *
 * The exception is a standalone broker after a clean shutdown, which keeps its leadership. No other broker could lead,
 * its logs are intact, and it serves no client before it is ready. Writing two records per partition would take half of
 * its startup time.
 */
export interface BrokerToRegister {
  readonly brokerId: number;
  /** Null skips the check, for the broker on this node. */
  readonly clusterId?: string | null;
  readonly incarnationId: string;
  readonly endPoints: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    readonly securityProtocol?: number;
  }[];
  /** The supported features. If omitted, all finalized levels are assumed. */
  readonly features?: readonly FeatureRange[];
  readonly rack: string | null;
  /** The ids of its online log directories. */
  readonly logDirs: readonly string[];
  /**
   * False means that all its directories are online, so replicas assigned to any other directory are gone and must be
   * recreated. Omitted if unknown.
   */
  readonly hasOfflineLogDirs?: boolean;
  /** The previous incarnation's epoch if it shut down cleanly in all directories (KIP-966). Otherwise −1 or omitted. */
  readonly previousBrokerEpoch?: number;
}

export interface RegisteredBroker extends Outcome {
  readonly brokerEpoch: number;
}

/** The inputs of the decision that are not in the image. */
interface RegistrationContext {
  readonly clusterId: string | null;
  /** The epoch of a new incarnation, which is the offset of its registration record. */
  readonly nextEpoch: number;
  /** The currently registered incarnation has a live session. */
  readonly hasSession: boolean;
  /** This is a standalone broker. */
  readonly isAlone?: boolean;
}

const PLAINTEXT_PROTOCOL = 0;
const METADATA_VERSION_FEATURE = 'metadata.version';
/** The metadata.version assumed for a broker that reports no range. */
const METADATA_VERSION_MIN = 1;
/** Kafka reserves lower ids for special values such as unassigned and lost. */
const RESERVED_DIRECTORIES = 100;

export function registerBroker(
  image: ClusterImage,
  allowed: UncleanAllowed,
  broker: BrokerToRegister,
  context: RegistrationContext,
): Decision<RegisteredBroker> {
  const problem = registrationProblem(image, broker, context);
  if (problem !== null) return { records: [], response: { ...problem, brokerEpoch: -1 } };
  const existing = image.brokers.get(broker.brokerId);
  const isSameLife = existing?.incarnationId === broker.incarnationId;
  const isFenced = isSameLife ? existing.isFenced : !goesOn(existing, broker, context);
  const brokerEpoch = isSameLife ? existing.brokerEpoch : context.nextEpoch;
  const response = { ...ACCEPTED, brokerEpoch };
  const changes = leaderUpdates(
    image,
    allowed,
    {
      brokerId: broker.brokerId,
      isActive: isSameLife ? image.isActive(broker.brokerId) : !isFenced,
      isLost: (directoryId) => directoryId !== ZERO_UUID && !broker.logDirs.includes(directoryId),
      isUnclean: !isSameLife && !wasCleanShutdown(existing, broker),
    },
    CHANGES_PER_BATCH_MAX,
  );
  const forgotten =
    broker.hasOfflineLogDirs === false
      ? forgottenDirectories(image, broker, CHANGES_PER_BATCH_MAX - changes.length)
      : [];
  if (changes.length + forgotten.length >= CHANGES_PER_BATCH_MAX) {
    return { records: [...changes, ...forgotten], response, isPartial: true };
  }
  const record: NewMetadataRecord = {
    kind: 'registerBroker',
    brokerId: broker.brokerId,
    incarnationId: broker.incarnationId,
    brokerEpoch,
    endPoints: broker.endPoints.map((each) => ({
      ...each,
      securityProtocol: each.securityProtocol ?? PLAINTEXT_PROTOCOL,
    })),
    features: broker.features ?? [],
    rack: broker.rack,
    fenced: isFenced,
    inControlledShutdown: isSameLife && existing.isInControlledShutdown,
    logDirs: broker.logDirs,
  };
  return { records: [record, ...changes, ...forgotten], response };
}

/** The broker's log dirs were closed cleanly by the incarnation that is registered (KIP-966). */
function wasCleanShutdown(last: BrokerRegistration | undefined, { previousBrokerEpoch }: BrokerToRegister): boolean {
  return last !== undefined && last.brokerEpoch === previousBrokerEpoch;
}

/** The new incarnation does not have to start fenced. */
function goesOn(
  last: BrokerRegistration | undefined,
  broker: BrokerToRegister,
  { isAlone = false }: RegistrationContext,
): boolean {
  return isAlone && last?.isFenced === false && wasCleanShutdown(last, broker);
}

/** Marks replicas as unassigned if their log directory no longer exists. */
function forgottenDirectories(
  image: ClusterImage,
  { brokerId, logDirs }: BrokerToRegister,
  limit: number,
): NewMetadataRecord[] {
  const records: NewMetadataRecord[] = [];
  const chosen = logDirs.length === 1 ? logDirs[0]! : UNASSIGNED_DIRECTORY;
  for (const { topicId, partitions } of image.topics.values()) {
    for (const partition of partitions) {
      if (records.length >= limit) return records;
      const directoryId = directoryIdOf(partition, brokerId);
      if (!partition.replicas.includes(brokerId) || directoryId === ZERO_UUID || logDirs.includes(directoryId))
        continue;
      const directories = partition.replicas.map((id, i) =>
        id === brokerId ? chosen : (partition.directories[i] ?? UNASSIGNED_DIRECTORY),
      );
      records.push({ kind: 'partitionChange', partitionId: partition.partition, topicId, directories });
    }
  }
  return records;
}

function registrationProblem(
  image: ClusterImage,
  broker: BrokerToRegister,
  { clusterId, hasSession }: RegistrationContext,
): Outcome | null {
  const wanted = broker.clusterId ?? null;
  if (clusterId !== null && wanted !== null && wanted !== clusterId) {
    return refused(ErrorCode.INCONSISTENT_CLUSTER_ID, `Expected cluster ID ${clusterId}, but got cluster ID ${wanted}`);
  }
  const existing = image.brokers.get(broker.brokerId);
  if (existing !== undefined && hasSession && existing.incarnationId !== broker.incarnationId) {
    return refused(ErrorCode.DUPLICATE_BROKER_REGISTRATION, 'Another broker is registered with that broker id.');
  }
  if (broker.endPoints.length === 0) return invalid('No listeners specified in request');
  const names = broker.endPoints.map(({ name }) => name);
  if (new Set(names).size < names.length) return invalid('Duplicate listener name in request');
  return logDirsProblem(image.brokers, broker) ?? featuresProblem(image.features, broker.features ?? null);
}

function logDirsProblem(
  brokers: ReadonlyMap<number, BrokerRegistration>,
  { brokerId, logDirs }: BrokerToRegister,
): Outcome | null {
  if (logDirs.length === 0) return invalid('No directories specified in request');
  if (logDirs.some(isReserved)) return invalid('Reserved directory ID in request');
  if (new Set(logDirs).size < logDirs.length) return invalid('Duplicate directory ID in request');
  for (const other of brokers.values()) {
    const shared = other.brokerId === brokerId ? undefined : logDirs.find((id) => other.logDirs.includes(id));
    if (shared !== undefined) {
      return invalid(`Broker ${other.brokerId} is already registered with directory ${shared}`);
    }
  }
  return null;
}

function isReserved(directoryId: string): boolean {
  const bytes = Buffer.from(directoryId, 'base64url');
  return bytes.subarray(0, bytes.length - 1).every((byte) => byte === 0) && bytes.at(-1)! < RESERVED_DIRECTORIES;
}

/** The broker must support every finalized level. */
function featuresProblem(
  finalized: ReadonlyMap<string, number>,
  supported: readonly FeatureRange[] | null,
): Outcome | null {
  if (supported === null) return null;
  for (const [name, level] of finalized) {
    const fallback = name === METADATA_VERSION_FEATURE ? METADATA_VERSION_MIN : 0;
    const range = supported.find((each) => each.name === name);
    const min = range?.minSupportedVersion ?? fallback;
    const max = range?.maxSupportedVersion ?? fallback;
    if (level >= min && level <= max) continue;
    return refused(
      ErrorCode.UNSUPPORTED_VERSION,
      `Unable to register because the broker does not support finalized version ${level} of ${name}. The broker wants a version between ${min} and ${max}, inclusive.`,
    );
  }
  return null;
}

function invalid(errorMessage: string): Outcome {
  return refused(ErrorCode.INVALID_REGISTRATION, errorMessage);
}

/** Removes a broker from the cluster. It loses leadership, and leaves every ISR of which it is not the last member. */
export function unregisterBroker(image: ClusterImage, allowed: UncleanAllowed, brokerId: number): Decision<Outcome> {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) {
    const response = refused(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ID ${brokerId} is not currently registered`);
    return { records: [], response };
  }
  const records = leaderUpdates(image, allowed, { brokerId, isActive: false }, CHANGES_PER_BATCH_MAX);
  if (records.length >= CHANGES_PER_BATCH_MAX) return { records, response: ACCEPTED, isPartial: true };
  const gone = { kind: 'unregisterBroker', brokerId, brokerEpoch: broker.brokerEpoch } as const;
  return { records: [...records, gone], response: ACCEPTED };
}

export interface ControllerToRegister {
  readonly controllerId: number;
  readonly incarnationId: string;
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    readonly securityProtocol: number;
  }[];
  readonly features: readonly FeatureRange[];
}

export function registerController(controller: ControllerToRegister): Decision<Outcome> {
  const { controllerId, incarnationId, listeners, features } = controller;
  const record = {
    kind: 'registerController',
    controllerId,
    incarnationId,
    zkMigrationReady: false,
    endPoints: listeners,
    features,
  } as const;
  return { records: [record], response: ACCEPTED };
}
