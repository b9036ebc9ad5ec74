import type { Acls } from './acls.ts';
import type { ClientQuotas } from './client-quotas.ts';
import type { DelegationTokens } from './delegation-tokens.ts';
import type { PartitionImage } from './partition-image.ts';
import type { BrokerRegistration, ControllerRegistration } from './registration.ts';
import type { ScramCredentials } from './scram-credentials.ts';

export interface TopicImage {
  readonly name: string;
  readonly topicId: string;
  /** By partition number, without gaps. */
  readonly partitions: readonly PartitionImage[];
}

/** A read-only view of the whole metadata image (`image.ts`). */
export interface ImageContent {
  readonly brokers: ReadonlyMap<number, BrokerRegistration>;
  readonly controllers: ReadonlyMap<number, ControllerRegistration>;
  /** By name. */
  readonly topics: ReadonlyMap<string, TopicImage>;
  readonly features: ReadonlyMap<string, number>;
  /** The first unallocated producer id. */
  readonly nextProducerId: number;
  readonly clientQuotas: ClientQuotas;
  readonly scramCredentials: ScramCredentials;
  readonly accessRules: Acls;
  readonly delegationTokens: DelegationTokens;
  /** Every resource that has config overrides, with those overrides. */
  allConfigs(): Iterable<{
    readonly resourceType: number;
    readonly resourceName: string;
    readonly configs: ReadonlyMap<string, string>;
  }>;
}
