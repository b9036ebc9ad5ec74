import type { ConfigDefinition } from './config-definition.ts';

/** The definition of a broker setting. */
export interface BrokerConfigDefinition extends ConfigDefinition {
  /** Can be updated at run time with AlterConfigs. */
  readonly isDynamic?: boolean;
  /** Dynamic, but only per broker and not as a cluster-wide default. */
  readonly isPerBroker?: boolean;
  /** Dynamic only with a listener prefix: `listener.name.NAME.…`. */
  readonly isPerListener?: boolean;
  /**
   * Kafka's default, if `defaultValue` differs so that the broker starts without a config file. DescribeConfigs then
   * reports mqlab's default as a static value.
   */
  readonly kafkaDefault?: string | null;
  /** Meant to be set only dynamically. Kafka reports no default for it. */
  readonly isAlteredOnly?: boolean;
  /** In Kafka it belongs to a plugin, so DescribeConfigs reports no type and treats it as sensitive. */
  readonly isOfPlugin?: boolean;
  /** DescribeConfigs lists it only if it is set. Used for internal and dynamic-only settings. */
  readonly isHidden?: boolean;
}
