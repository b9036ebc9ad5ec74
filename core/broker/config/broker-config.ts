import type { BrokerConfigDefinition } from '../../config/broker-config-definition.ts';
import { brokerConfigDefinition, DEFINITIONS, KNOWN } from '../../config/broker-config-lookup.ts';
import { BROKER_CONFIGS } from '../../config/broker-configs.ts';
import { parseConfig } from '../../config/config-definition.ts';
import type { Environment } from '../../ports/environment.ts';
import { resolveSettings } from '../../security/config-providers.ts';
import { BoundedMap } from '../../support/bounded-map.ts';
import { droppedWarning, withSuccessors } from './dropped.ts';
import { interBrokerListenerOf, parseListeners } from './listener-config.ts';
import type { EndPoint } from './listeners.ts';
import { checkRules } from './rules.ts';
import { checkListenerPrefixes, prefixedSecuritySetting, securitySettingProblem } from './security-audit.ts';
import { checkStandalone } from './standalone.ts';
import { judgeUnknown, unknownNameError } from './unknown-settings.ts';
import { ConfigValues } from './values.ts';

/**
 * The validated static configuration of a broker.
 *
 * Invariant: every BrokerConfig is valid. The values of all known names are parsed, and the cross-setting rules hold.
 * Settings that have no effect produce a warning. `unknown-settings.ts` decides which unknown names are rejected.
 */
export type ParsedBrokerConfig =
  | { readonly ok: true; readonly config: BrokerConfig; readonly warnings: readonly string[] }
  | { readonly ok: false; readonly errors: readonly string[] };

/** Prefixes of names that have no definition: per-listener and plugin settings. */
const OPEN_PREFIXES: readonly string[] = ['listener.name.', 'config.providers.', 'rsm.config.', 'rlmm.config.'];

/** Results by their settings. A simulation starts thousands of nodes with the same ones. */
const recent = new BoundedMap<string, ParsedBrokerConfig>(32);

export class BrokerConfig extends ConfigValues {
  readonly endPoints: readonly EndPoint[];
  /** By listener name. A listener without an entry advertises its own address. */
  readonly advertised: ReadonlyMap<string, EndPoint>;
  private startedWith: ReadonlyMap<string, string> | null = null;

  private constructor(
    given: ReadonlyMap<string, string>,
    endPoints: readonly EndPoint[],
    advertised: ReadonlyMap<string, EndPoint>,
  ) {
    super(given);
    this.endPoints = endPoints;
    this.advertised = advertised;
  }

  /** Parses the static settings. `environment` is needed if they use config providers. */
  static parse(settings: ReadonlyMap<string, string>, environment?: Environment): ParsedBrokerConfig {
    const { values, problems } = resolveSettings(settings, environment);
    const errors = problems.map(({ setting, problem }) => `Invalid value for configuration ${setting}: ${problem}`);
    if (errors.length > 0) return { ok: false, errors };
    const parsed = BrokerConfig.parseResolved(values);
    if (!parsed.ok) return parsed;
    const warnings = [...parsed.warnings];
    checkListenerPrefixes(parsed.config, errors);
    checkStandalone(parsed.config, errors, warnings);
    return errors.length > 0 ? { ok: false, errors } : { ...parsed, warnings };
  }

  /** Like `parse`, but rejects every unknown name. For settings in a program, where no one would see a warning. */
  static parseStrictly(settings: ReadonlyMap<string, string>, environment?: Environment): ParsedBrokerConfig {
    const errors = unknownNameErrors(settings.keys());
    return errors.length > 0 ? { ok: false, errors } : BrokerConfig.parse(settings, environment);
  }

  /** Parses settings whose placeholders are already resolved. */
  static parseResolved(settings: ReadonlyMap<string, string>): ParsedBrokerConfig {
    return recent.cached(JSON.stringify([...settings]), () => BrokerConfig.validate(new Map(settings)));
  }

  private static validate(settings: ReadonlyMap<string, string>): ParsedBrokerConfig {
    const errors: string[] = [];
    const warnings: string[] = [];
    const given = withSuccessors(withBothIds(settings), warnings);
    const values = new ConfigValues(given);
    for (const [name, text] of given) {
      if (isUnknown(name)) {
        const { isError, message } = judgeUnknown(name, values);
        (isError ? errors : warnings).push(message);
      } else checkSetting(name, text, errors, warnings);
    }
    if (errors.length > 0) return { ok: false, errors };
    const { endPoints, advertised } = parseListeners(values, errors, warnings);
    const config = new BrokerConfig(given, endPoints, advertised);
    checkRules(config, errors, warnings);
    return errors.length > 0 ? { ok: false, errors } : { ok: true, config, warnings };
  }

  /** The configured settings, plus mqlab's defaults for the settings that Kafka requires. */
  get started(): ReadonlyMap<string, string> {
    this.startedWith ??= startedWith(this.given);
    return this.startedWith;
  }

  get interBrokerListener(): string {
    return interBrokerListenerOf(this, this.endPoints);
  }
}

function startedWith(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const started = new Map<string, string>();
  for (const { name, defaultValue, kafkaDefault } of BROKER_CONFIGS) {
    const isElsewhere = name === 'log.dir' && given.has('log.dirs');
    if (kafkaDefault !== undefined && defaultValue !== null && !isElsewhere) started.set(name, defaultValue);
  }
  for (const [name, value] of given) started.set(name, value);
  return withBothIds(started);
}

/** node.id and broker.id default to each other. */
function withBothIds(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const [nodeId, brokerId] = [given.get('node.id'), given.get('broker.id')];
  if (nodeId !== undefined && brokerId === undefined) return new Map([...given, ['broker.id', nodeId]]);
  // Old config files use −1 for "not set".
  if (nodeId === undefined && Number(brokerId) >= 0) return new Map([...given, ['node.id', brokerId!]]);
  return given;
}

/** The definition of a connection limit of a single listener, `listener.name.NAME.…`; null for other names. */
export function listenerLimit(name: string): BrokerConfigDefinition | null {
  const own = /^listener\.name\.[^.]+\.(max\.connections|max\.connection\.creation\.rate)$/.exec(name)?.[1];
  return own === undefined ? null : { ...DEFINITIONS.get(own)!, name, min: 1 };
}

function isUnknown(name: string): boolean {
  if (brokerConfigDefinition(name) !== undefined || droppedWarning(name) !== null) return false;
  return !OPEN_PREFIXES.some((prefix) => name.startsWith(prefix));
}

/** An error for each name that is not a broker setting. */
export function unknownNameErrors(names: Iterable<string>): string[] {
  return [...names].filter(isUnknown).map(unknownNameError);
}

function checkSetting(name: string, text: string, errors: string[], warnings: string[]): void {
  const problem = securitySettingProblem(name, text);
  if (problem !== null) errors.push(problem);
  if (problem !== null || name.startsWith('config.providers.')) return;
  const definition = brokerConfigDefinition(name);
  if (definition === undefined) {
    const ofListener = listenerLimit(name);
    if (ofListener !== null) {
      const parsed = parseConfig(ofListener, text);
      if (!parsed.ok) errors.push(parsed.message);
      return;
    }
    const prefixed = prefixedSecuritySetting(name);
    if (prefixed !== null) {
      if (KNOWN.has(prefixed.base) || prefixed.mechanism === 'gssapi')
        warnings.push(`${name} is accepted but has no effect`);
      return;
    }
    warnings.push(droppedWarning(name) ?? `${name} is accepted but has no effect`);
    return;
  }
  const parsed = parseConfig(definition, text);
  if (!parsed.ok) {
    errors.push(parsed.message);
    return;
  }
  if (KNOWN.has(name) && text.trim() !== (definition.defaultValue ?? ''))
    warnings.push(`${name} is accepted but has no effect`);
}
