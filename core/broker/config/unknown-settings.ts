/**
 * Decides what becomes of a setting that has no definition. As in Kafka it is ignored, because it may belong to a
 * plugin or a vendor. It is an error if it is a likely typo, or if it asks for security or durability.
 *
 * Invariant: a message never contains the value, which may be a secret.
 */
import { DEFINITIONS, KNOWN } from '../../config/broker-config-lookup.ts';
import { editDistance, nearestName } from '../../support/spelling.ts';
import { parseEndPoint } from './listeners.ts';
import { hasSasl, protocolOf } from './security-settings.ts';
import type { ConfigValues } from './values.ts';

interface UnknownSetting {
  readonly isError: boolean;
  readonly message: string;
}

const SECURITY_WORD =
  /^(?:ssl|m?tls|sasl|jaas|security|auth|authentication|authoriz\w+|acls?|principal|super|encrypt\w*)$/;
const DURABILITY_WORD = /^(?:flush|fsync|unclean)$/;
const REPLICA_COUNT = /(?:^|\.)(?:replication\.factor|isr|replicas)$/;
const TURNED_OFF = /^(?:|false|no|none|plaintext)$/i;
/** A name with fewer letters is a typo at one edit from a known name, and a longer one at two. */
const LONG_NAME_LETTERS = 12;

const knownNames = (): string[] => [...DEFINITIONS.keys(), ...KNOWN.keys(), 'zookeeper.connect'];

export function judgeUnknown(name: string, config: ConfigValues): UnknownSetting {
  if (misspelledName(name) !== null)
    return { isError: true, message: `${unknownNameError(name)} If not, remove ${name}` };
  const hint = hintFor(name);
  const cost = costOfIgnoring(name, config);
  if (cost === null) return { isError: false, message: `${name} is ignored: it is not a Kafka broker setting${hint}` };
  return {
    isError: true,
    message: `Unknown configuration ${name}: it looks like a ${cost} setting, so it is not ignored. Correct or remove it${hint}`,
  };
}

export function unknownNameError(name: string): string {
  return `Unknown configuration ${name}${hintFor(name)}`;
}

function hintFor(name: string): string {
  const near = misspelledName(name) ?? nearestName(name, knownNames());
  return near === null ? '' : `; did you mean ${near}?`;
}

/** Compares names without case, separators, and the prefix of an environment variable. */
function misspelledName(name: string): string | null {
  const lettersOf = (text: string): string =>
    text
      .toLowerCase()
      .replace(/^(?:(?:kafka|cfg)[._])+/, '')
      .replace(/[^a-z0-9]/g, '');
  const letters = lettersOf(name);
  let best: string | null = null;
  let editsMax = letters.length < LONG_NAME_LETTERS ? 1 : 2;
  for (const known of knownNames()) {
    const other = lettersOf(known);
    if (Math.abs(other.length - letters.length) > editsMax) continue;
    const edits = editDistance(letters, other);
    const isReordered = edits === 2 && [...letters].sort().join() === [...other].sort().join();
    if (edits > editsMax && !(isReordered && best === null)) continue;
    best = known;
    editsMax = edits - 1;
  }
  return best;
}

function costOfIgnoring(name: string, config: ConfigValues): 'security' | 'durability' | null {
  const value = config.given.get(name)!.trim();
  const words = name.toLowerCase().split(/[._-]/);
  if (TURNED_OFF.test(value) || isOfComponent(words)) return null;
  if (words.some((word) => SECURITY_WORD.test(word))) return isMetByListener(name, value, config) ? null : 'security';
  const isDurable = REPLICA_COUNT.test(words.join('.')) && Number(value) > 1;
  return isDurable || words.some((word) => DURABILITY_WORD.test(word)) ? 'durability' : null;
}

/**
 * Whether the name has the prefix of a vendor's component, as in `confluent.metrics.reporter.sasl.jaas.config`. That
 * component does not run, so it has nothing to protect. One that guards the broker is loaded by a class name in a
 * Kafka setting, which is rejected.
 */
function isOfComponent(words: readonly string[]): boolean {
  const [first = ''] = words;
  if (words.length < 3 || SECURITY_WORD.test(first) || DURABILITY_WORD.test(first)) return false;
  return ![...DEFINITIONS.keys()].some((known) => known.startsWith(`${first}.`));
}

/** Broker files often contain the two settings by which a client selects a listener's protocol. */
function isMetByListener(name: string, value: string, config: ConfigValues): boolean {
  const protocols = config
    .list('listeners')
    .flatMap((text) => protocolOf(config, parseEndPoint(text)?.name ?? '') ?? []);
  if (name === 'security.protocol') return protocols.some((each) => each === value.toUpperCase());
  return name === 'sasl.mechanism' && protocols.some(hasSasl);
}
