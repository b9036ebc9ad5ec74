import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { parseConfig } from '../../config/config-definition.ts';
import type { BrokerConfigRules } from '../../controller/config-decisions.ts';
import { compileTopicRegex } from '../../groups/topic-regex.ts';
import { hasPlaceholder } from '../../security/config-providers.ts';
import { listenerLimit } from './broker-config.ts';
import type { Settings } from './settings.ts';

/**
 * Decides which broker settings can be updated dynamically, like Kafka's DynamicBrokerConfig. Unknown names are
 * accepted, because they may belong to plugins.
 *
 * A change is validated twice. The controller checks each setting on its own, because it does not know a broker's
 * static config. The broker then checks the change together with its other settings.
 */
const OF_LISTENER = /^listener\.name\.[^.]+\.(.+)$/;
/** Per-listener settings that can be set as a cluster-wide default. */
const OF_LISTENERS_EVERYWHERE: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]);
/** Thread pool sizes. Kafka allows them to be at most halved or doubled in one update. */
const POOL_SIZES: readonly string[] = [
  'num.io.threads',
  'num.network.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'log.cleaner.threads',
  'remote.log.reader.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
];
/** Settings that name a class. mqlab cannot load classes, so only Kafka's built-in ones are accepted. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ['metric.reporters', 'org.apache.kafka.common.metrics.JmxReporter'],
  ['principal.builder.class', 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'],
  ['ssl.engine.factory.class', ''],
]);

/** Returns why the setting cannot be updated to this value, or null if it can. */
function alterationProblem(name: string, value: string, isForAll: boolean): string | null {
  const definition = brokerConfigDefinition(name);
  const ofListener = OF_LISTENER.exec(name)?.[1];
  if (definition !== undefined) {
    if (definition.isDynamic !== true) return `Cannot update ${name} dynamically`;
    if (definition.isPerListener === true) {
      return `Cannot update ${name} for all listeners: use listener.name.NAME.${name}`;
    }
    if (isForAll && definition.isPerBroker === true)
      return `Cannot update ${name} as a cluster-wide default: specify a broker id`;
    const known = CLASSES.get(name);
    if (known !== undefined && value !== '' && value !== known) {
      return `Invalid value ${value} for configuration ${name}: mqlab cannot load Java classes`;
    }
  } else if (ofListener !== undefined && isForAll && !OF_LISTENERS_EVERYWHERE.has(ofListener)) {
    return `Cannot update ${name} as a cluster-wide default: specify a broker id`;
  }
  const typed = definition ?? listenerLimit(name) ?? brokerConfigDefinition(ofListener ?? '');
  // Only the broker can resolve a placeholder. It checks the result.
  if (typed === undefined || hasPlaceholder(value)) return null;
  const parsed = parseConfig(typed, value);
  return parsed.ok ? null : parsed.message;
}

/**
 * Validates dynamic settings (per broker or cluster-wide) against the broker's other settings. Returns the error or
 * null.
 */
export function alteredBrokerProblem(
  settings: Settings,
  altered: ReadonlyMap<string, string>,
  isForAll: boolean,
): string | null {
  const [own, ofAll] = settings.layers();
  const changes = isForAll ? [altered, own!.values] : [ofAll!.values, altered];
  const parsed = settings.withChanges(changes);
  if (!parsed.ok) return parsed.errors.join('; ');
  const [before, after] = [settings.current(), parsed.config];
  for (const name of POOL_SIZES) {
    const [current, wanted] = [before.number(name), after.number(name)];
    if (wanted >= Math.floor(current / 2) && wanted <= current * 2) continue;
    return `Cannot update ${name} from ${current} to ${wanted}: the value can at most be halved or doubled`;
  }
  // The static listeners are part of the broker's registration.
  const { endPoints, advertised } = settings.atStart;
  const gone = endPoints.find(
    ({ name }) =>
      (advertised.size === 0 || advertised.has(name)) && !after.endPoints.some((each) => each.name === name),
  );
  return gone === undefined ? null : `Cannot remove ${gone.name} from listeners: it is in advertised.listeners`;
}

/** The rules with which the controller validates broker configs, and the broker settings that bound group configs. */
export function brokerConfigRules(settings: Settings): BrokerConfigRules {
  return {
    definition: brokerConfigDefinition,
    alterationProblem,
    valueOf: (name) => settings.text(name),
    inheritedByTopics: settings.inherited,
    isExpression: (text) => compileTopicRegex(text).problem === null,
  };
}
