import type { MetadataRecord } from './records/metadata-record.ts';

/**
 * Broker and controller registrations in the metadata (KIP-631, KIP-919).
 *
 * Invariant: a broker is fenced from its registration until the controller unfences it. A broker epoch identifies one
 * incarnation of one broker.
 */
interface EndPointRegistration {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly securityProtocol: number;
}

export interface FeatureRange {
  readonly name: string;
  readonly minSupportedVersion: number;
  readonly maxSupportedVersion: number;
}

export interface BrokerRegistration {
  readonly brokerId: number;
  readonly incarnationId: string;
  readonly brokerEpoch: number;
  readonly endPoints: readonly EndPointRegistration[];
  readonly features: readonly FeatureRange[];
  readonly rack: string | null;
  /** A fenced broker leads nothing and is not listed in Metadata responses. */
  readonly isFenced: boolean;
  /** The broker keeps the partitions that have not moved yet, and gets no new ones. */
  readonly isInControlledShutdown: boolean;
  readonly logDirs: readonly string[];
}

export interface ControllerRegistration {
  readonly controllerId: number;
  readonly incarnationId: string;
  readonly endPoints: readonly EndPointRegistration[];
  readonly features: readonly FeatureRange[];
}

type RecordOf<Kind> = Extract<MetadataRecord, { kind: Kind }>;

/** The values of the `fenced` field in a registration change record. */
export const FENCE = 1;
export const UNFENCE = -1;
export const ENTER_CONTROLLED_SHUTDOWN = 1;

export function registeredBroker(record: RecordOf<'registerBroker'>): BrokerRegistration {
  return {
    brokerId: record.brokerId,
    incarnationId: record.incarnationId,
    brokerEpoch: record.brokerEpoch,
    endPoints: record.endPoints,
    features: record.features,
    rack: record.rack,
    isFenced: record.fenced,
    isInControlledShutdown: record.inControlledShutdown,
    logDirs: record.logDirs,
  };
}

export function changedBroker(
  before: BrokerRegistration,
  record: RecordOf<'brokerRegistrationChange'>,
): BrokerRegistration {
  return {
    ...before,
    isFenced: record.fenced === 0 ? before.isFenced : record.fenced > 0,
    isInControlledShutdown: before.isInControlledShutdown || record.inControlledShutdown > 0,
    logDirs: record.logDirs.length > 0 ? record.logDirs : before.logDirs,
  };
}

export function registeredController(record: RecordOf<'registerController'>): ControllerRegistration {
  const { controllerId, incarnationId, endPoints, features } = record;
  return { controllerId, incarnationId, endPoints, features };
}
