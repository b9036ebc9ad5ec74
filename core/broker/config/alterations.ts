import { parseConfig } from '../../config/config-definition.ts';
import type { BrokerConfigRules } from '../../controller/config-decisions.ts';
import { compileTopicRegex } from '../../groups/topic-regex.ts';
import { hasPlaceholder } from '../../security/config-providers.ts';
import { brokerConfigDefinition, listenerLimit } from './broker-config.ts';
import type { Settings } from './settings.ts';

/**
 * Which settings can be altered while a broker runs, as in Kafka's DynamicBrokerConfig. Unknown names are accepted, as they may belong to plug-ins.
 *
 * Changes are checked twice: by the controller, which knows each setting but not the files of the brokers, and by the broker itself, which checks them together with all
 * its other settings.
 */
const OF_LISTENER = /^listener\.name\.[^.]+\.(.+)$/;
/** Settings of a single listener that can be altered for all brokers at once. */
const OF_LISTENERS_EVERYWHERE: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]);
/** Thread pools, which Kafka resizes only in steps. */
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
/** Settings with a class name. No classes can be loaded here, so only those of Kafka that are built in are accepted. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ['metric.reporters', 'org.apache.kafka.common.metrics.JmxReporter'],
  ['principal.builder.class', 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'],
  ['ssl.engine.factory.class', ''],
]);

/** Why the setting cannot be altered to this value, for one broker or for all; null: it can. */
export function alterationProblem(name: string, value: string, isForAll: boolean): string | null {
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

/** Why a broker cannot have these alterations (`own`, or those of all brokers) together with its other settings; null: it can. */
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
  // The listeners of its start are in its registration.
  const { endPoints, advertised } = settings.atStart;
  const gone = endPoints.find(
    ({ name }) =>
      (advertised.size === 0 || advertised.has(name)) && !after.endPoints.some((each) => each.name === name),
  );
  return gone === undefined ? null : `Cannot remove ${gone.name} from listeners: it is in advertised.listeners`;
}

/** The controller's rules for AlterConfigs of brokers, and the broker settings that bound those of groups. */
export function brokerConfigRules(settings: Settings): BrokerConfigRules {
  return {
    definition: brokerConfigDefinition,
    alterationProblem,
    valueOf: (name) => settings.text(name),
    inheritedByTopics: settings.inherited,
    isExpression: (text) => compileTopicRegex(text).problem === null,
  };
}
