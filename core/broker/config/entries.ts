import type { BrokerConfigDefinition } from '../../config/broker-config-definition.ts';
import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { BROKER_CONFIGS } from '../../config/broker-configs.ts';
import { CONFIG_TYPE_CODES, type ConfigDefinition, type ConfigType } from '../../config/config-definition.ts';
import { KNOWN_KAFKA_CONFIGS } from '../../config/known-configs.ts';
import { inheritedTopicConfig, type TopicConfigDefinition } from '../../log/log-config.ts';
import { CONFIG_SOURCE, type Settings } from './settings.ts';
import { describedSynonymsOf } from './synonyms.ts';

/** The entries of DescribeConfigs and CreateTopics: effective value, source and synonyms. */
export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  readonly synonyms: readonly ConfigSynonym[];
  readonly configType: number;
  readonly documentation: string | null;
}

interface ConfigSynonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
}

/** Kafka's code for an unknown type. */
const UNKNOWN_TYPE = 0;

/**
 * All values of a broker setting and its synonyms, in order of precedence. The effective value comes first and Kafka's
 * default last.
 */
export function brokerSynonyms(settings: Settings, name: string): ConfigSynonym[] {
  const names = describedSynonymsOf(name);
  const found: ConfigSynonym[] = [];
  for (const { values, source } of settings.layers()) {
    for (const each of names) {
      const value = values.get(each);
      if (value !== undefined) found.push({ name: each, value, source });
    }
  }
  for (const each of names) {
    const definition = brokerConfigDefinition(each);
    const value = definition === undefined ? null : kafkaDefaultOf(definition);
    if (value !== null) found.push({ name: each, value, source: CONFIG_SOURCE.DEFAULT });
  }
  // Synonyms with precedence over this name are not listed.
  const first = found.findIndex((each) => each.name === name);
  return first < 0 ? [] : found.slice(first);
}

function kafkaDefaultOf({
  defaultValue,
  kafkaDefault,
  isAlteredOnly,
  isOfPlugin,
}: BrokerConfigDefinition): string | null {
  if (isAlteredOnly === true || isOfPlugin === true) return null;
  return kafkaDefault === undefined ? defaultValue : kafkaDefault;
}

export function topicConfigEntry(
  settings: Settings,
  definition: TopicConfigDefinition,
  own: ReadonlyMap<string, string>,
): ConfigEntry {
  const ownValue = own.get(definition.name);
  const [first] = definition.brokerSynonyms;
  const synonyms = first === undefined ? [] : brokerSynonyms(settings, first.name);
  if (ownValue !== undefined) {
    synonyms.unshift({ name: definition.name, value: ownValue, source: CONFIG_SOURCE.DYNAMIC_TOPIC });
  }
  return {
    name: definition.name,
    value: ownValue ?? inheritedTopicConfig(definition, settings.inherited).value,
    readOnly: false,
    configSource: synonyms[0]?.source ?? CONFIG_SOURCE.DEFAULT,
    isSensitive: false,
    synonyms,
    configType: CONFIG_TYPE_CODES[definition.type],
    documentation: definition.documentation ?? null,
  };
}

/** All entries of a broker: settings with a default, and any others that were set. */
export function brokerConfigEntries(settings: Settings): ConfigEntry[] {
  const names = new Set<string>();
  for (const { name, isHidden } of [...BROKER_CONFIGS, ...KNOWN_KAFKA_CONFIGS]) if (isHidden !== true) names.add(name);
  for (const { values } of settings.layers()) for (const name of values.keys()) names.add(name);
  return [...names].map((name) => brokerConfigEntry(name, brokerSynonyms(settings, name)));
}

/** Formats the value as Java would. */
function valueText(type: ConfigType, text: string | null): string | null {
  if (text === null || type !== 'double' || Number.isNaN(Number(text))) return text;
  const value = Number(text);
  const size = Math.abs(value);
  const isPlain = size === 0 || (size >= 1e-3 && size < 1e7);
  const [digits, exponent] = (isPlain ? String(value) : value.toExponential()).split('e');
  const mantissa = digits!.includes('.') ? digits! : `${digits}.0`;
  return exponent === undefined ? mantissa : `${mantissa}E${Number(exponent)}`;
}

/** The cluster-wide dynamic defaults. */
export function defaultBrokerConfigEntries(settings: Settings): ConfigEntry[] {
  const ofAll = settings.layers().find(({ source }) => source === CONFIG_SOURCE.DYNAMIC_DEFAULT_BROKER)!;
  return [...ofAll.values.keys()].map((name) => {
    const synonyms = brokerSynonyms(settings, name).filter(({ source }) => source === ofAll.source);
    return brokerConfigEntry(name, synonyms);
  });
}

/** Hides the values of secrets, and of unknown settings, which may be secrets. */
function brokerConfigEntry(name: string, synonyms: readonly ConfigSynonym[]): ConfigEntry {
  const definition = brokerConfigDefinition(name);
  const told = definition ?? brokerConfigDefinition(describedSynonymsOf(name).at(-1)!);
  const type = told?.isOfPlugin === true ? undefined : told?.type;
  const isSensitive = type === undefined || type === 'password';
  const [first] = synonyms;
  const holds = first?.name === name ? first.value : null;
  return {
    name,
    value: isSensitive ? null : valueText(type, holds ?? definition?.defaultValue ?? null),
    readOnly: definition?.isDynamic !== true,
    configSource: first?.source ?? CONFIG_SOURCE.DEFAULT,
    isSensitive,
    synonyms: isSensitive ? synonyms.map((each) => ({ ...each, value: null })) : synonyms,
    configType: type === undefined ? UNKNOWN_TYPE : CONFIG_TYPE_CODES[type],
    documentation: definition?.documentation ?? null,
  };
}

export function clientMetricsConfigEntry(definition: ConfigDefinition, own: ReadonlyMap<string, string>): ConfigEntry {
  const { name, type, defaultValue } = definition;
  const value = own.get(name);
  return {
    name,
    value: value ?? defaultValue,
    readOnly: false,
    configSource: value === undefined ? CONFIG_SOURCE.DEFAULT : CONFIG_SOURCE.CLIENT_METRICS,
    isSensitive: false,
    synonyms: value === undefined ? [] : [{ name, value, source: CONFIG_SOURCE.CLIENT_METRICS }],
    configType: CONFIG_TYPE_CODES[type],
    documentation: null,
  };
}
