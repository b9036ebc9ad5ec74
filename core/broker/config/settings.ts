import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { parseConfig } from '../../config/config-definition.ts';
import { BROKER_RESOURCE, type ClusterImage, TOPIC_RESOURCE } from '../../controller/image.ts';
import { type CleanerSettings, cleanerSettingsOf } from '../../log/log-cleaner.ts';
import type { LogConfig } from '../../log/log-config.ts';
import { logConfigOf } from '../../log/log-config.ts';
import type { Environment } from '../../ports/environment.ts';
import { BrokerConfig, type ParsedBrokerConfig } from './broker-config.ts';
import type { ConnectionLimits } from './connection-limits.ts';
import { type DynamicValues, resolveDynamic } from './dynamic-values.ts';
import { ipText } from './listeners.ts';
import { synonymsOf } from './synonyms.ts';

/** Kafka's config source codes, used in DescribeConfigs. */
export const CONFIG_SOURCE = {
  DYNAMIC_TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  CLIENT_METRICS: 7,
  DYNAMIC_GROUP: 8,
} as const;

/** Values computed from the settings, for one revision of the image. */
interface Known {
  readonly revision: number;
  /** By setting name. Null means not set. */
  readonly texts: Map<string, string | null>;
  dynamic: DynamicValues | null;
  whole: BrokerConfig | null;
  /** Shared by all topics without overrides. */
  common: LogConfig | null;
  limits: ConnectionLimits | null;
}

const nothingKnown = (revision: number): Known => ({
  revision,
  texts: new Map(),
  dynamic: null,
  whole: null,
  common: null,
  limits: null,
});

interface SettingsOptions {
  /** For the config providers of dynamic settings. */
  readonly environment?: Environment | undefined;
  readonly onLog?: (message: string) => void;
}

/**
 * The effective settings of a running broker. In order of precedence: the per-broker dynamic value, the cluster-wide
 * dynamic default, the static value, and Kafka's default.
 *
 * Invariant: a dynamic change takes effect at the next read. The cache is dropped when the configs in the image change.
 */
export class Settings {
  /** The static configuration. */
  readonly atStart: BrokerConfig;
  private readonly image: ClusterImage;
  private known = nothingKnown(-1);
  private readonly options: SettingsOptions;
  private lastValid: BrokerConfig;
  private lastDynamic: DynamicValues | null = null;
  private lastReported = '';

  constructor(config: BrokerConfig, image: ClusterImage, options: SettingsOptions = {}) {
    this.options = options;
    this.lastValid = config;
    this.atStart = config;
    this.image = image;
  }

  /** The sources of values, in order of precedence. */
  layers(): readonly { readonly values: ReadonlyMap<string, string>; readonly source: number }[] {
    return [
      { values: this.altered(this.atStart.nodeId), source: CONFIG_SOURCE.DYNAMIC_BROKER },
      { values: this.altered(null), source: CONFIG_SOURCE.DYNAMIC_DEFAULT_BROKER },
      { values: this.atStart.started, source: CONFIG_SOURCE.STATIC_BROKER },
    ];
  }

  /** The dynamic settings of one broker, or the cluster-wide defaults if `nodeId` is null. */
  private altered(nodeId: number | null): ReadonlyMap<string, string> {
    return this.image.configsOf(BROKER_RESOURCE, nodeId === null ? '' : String(nodeId));
  }

  /** The cache. It is read for every request and connection. */
  private get kept(): Known {
    const revision = this.image.configRevision;
    if (this.known.revision !== revision) this.known = nothingKnown(revision);
    return this.known;
  }

  /**
   * The whole effective configuration. Used for cross-setting rules and for listeners, which combine several settings.
   */
  current(): BrokerConfig {
    return (this.kept.whole ??= this.wholeNow());
  }

  private wholeNow(): BrokerConfig {
    const { changes } = this.dynamic;
    const parsed = changes.every(({ size }) => size === 0) ? null : this.withResolved(changes);
    // Stored settings were validated, but an older release may have had other rules.
    if (parsed?.ok === false) this.report(parsed.errors);
    else this.lastValid = parsed?.config ?? this.atStart;
    return this.lastValid;
  }

  /** The cluster-wide dynamic defaults, then this broker's dynamic settings. */
  private get stored(): readonly ReadonlyMap<string, string>[] {
    return [this.altered(null), this.altered(this.atStart.nodeId)];
  }

  /** `stored`, with the placeholders resolved. */
  private get dynamic(): DynamicValues {
    const { kept } = this;
    if (kept.dynamic !== null) return kept.dynamic;
    const { stored } = this;
    const resolved = resolveDynamic(this.atStart, stored, this.options.environment);
    // A secret file that disappears must not bring back the static value, such as an old password.
    for (const [index, values] of resolved.changes.entries()) {
      for (const name of stored[index]!.keys()) {
        const previous = this.lastDynamic?.changes[index]?.get(name);
        if (previous !== undefined && !values.has(name)) values.set(name, previous);
      }
    }
    this.report(resolved.errors);
    return (kept.dynamic = this.lastDynamic = resolved);
  }

  private report(errors: readonly string[]): void {
    const message = `a dynamic setting was not applied: ${errors.join('; ')}`;
    if (errors.length > 0 && message !== this.lastReported) this.options.onLog?.((this.lastReported = message));
  }

  /** The settings of this broker with these changes. Later maps have precedence. */
  withChanges(changes: readonly ReadonlyMap<string, string>[]): ParsedBrokerConfig {
    const resolved = resolveDynamic(this.atStart, changes, this.options.environment);
    // A stored setting that has become unusable must not block changes to other settings.
    const stored =
      resolved.errors.length === 0 ? null : resolveDynamic(this.atStart, this.stored, this.options.environment);
    const errors = resolved.errors.filter((error) => !stored?.errors.includes(error));
    return errors.length > 0 ? { ok: false, errors } : this.withResolved(resolved.changes);
  }

  private withResolved(changes: readonly ReadonlyMap<string, string>[]): ParsedBrokerConfig {
    const merged = new Map(this.atStart.given);
    for (const [name, value] of changes.flatMap((each) => [...each])) {
      if (brokerConfigDefinition(name)?.isDynamic !== true && !name.startsWith('listener.name.')) continue;
      for (const synonym of synonymsOf(name)) merged.delete(synonym);
      merged.set(name, value);
    }
    return BrokerConfig.parseResolved(merged);
  }

  /** The value that topics inherit, or null if it is not set. */
  inherited = (name: string): string | null => {
    const { texts } = this.kept;
    let text = texts.get(name);
    if (text === undefined) {
      const given = this.atStart.given.get(name);
      const [ofAll, own] = this.dynamic.changes;
      text = own!.get(name) ?? ofAll!.get(name) ?? given ?? null;
      texts.set(name, text);
    }
    return text;
  };

  /** The effective value of a setting with a default. */
  text(name: string): string {
    return this.inherited(name) ?? this.atStart.text(name) ?? '';
  }

  /** The effective value of a numeric setting, including dynamic changes. */
  number(name: string): number {
    const definition = brokerConfigDefinition(name);
    const text = this.inherited(name) ?? definition?.defaultValue;
    if (definition === undefined || text === undefined || text === null) throw new Error(`${name} has no value`);
    const parsed = parseConfig(definition, text);
    if (!parsed.ok) throw new Error(parsed.message);
    return parsed.value as number;
  }

  /** The effective value for a listener: its own (`listener.name.NAME.…`), otherwise the broker's. */
  private numberOf(listener: string, name: string): number {
    const own = this.inherited(`listener.name.${listener.toLowerCase()}.${name}`);
    return own === null ? this.number(name) : Number(own);
  }

  boolean(name: string): boolean {
    return this.text(name).trim().toLowerCase() === 'true';
  }

  connectionLimits(): ConnectionLimits {
    return (this.kept.limits ??= this.limitsNow());
  }

  private limitsNow(): ConnectionLimits {
    const overrides = this.inherited('max.connections.per.ip.overrides') ?? '';
    const perIp = overrides.split(',').filter((each) => each !== '');
    const [connectionsMax, creationRateMax] = ['max.connections', 'max.connection.creation.rate'] as const;
    const { endPoints, interBrokerListener } = this.current();
    return {
      connectionsMax: this.number(connectionsMax),
      connectionsPerIpMax: this.number('max.connections.per.ip'),
      perIpOverrides: new Map(
        perIp.map((each) => {
          const colon = each.lastIndexOf(':');
          return [ipText(each.slice(0, colon).trim()), Number(each.slice(colon + 1))];
        }),
      ),
      creationRateMax: this.number(creationRateMax),
      ofListeners: new Map(
        endPoints.map(({ name }) => [
          name,
          {
            connectionsMax: this.numberOf(name, connectionsMax),
            creationRateMax: this.numberOf(name, creationRateMax),
          },
        ]),
      ),
      protectedListener: endPoints.length > 1 ? interBrokerListener : null,
    };
  }

  logConfigOf(topic: string): LogConfig {
    const own = this.image.configsOf(TOPIC_RESOURCE, topic);
    if (own.size > 0) return logConfigOf(own, this.inherited);
    return (this.kept.common ??= logConfigOf(own, this.inherited));
  }

  cleanerSettings(): CleanerSettings {
    return cleanerSettingsOf((name) => this.number(name), this.atStart.boolean('log.cleaner.enable'));
  }
}
