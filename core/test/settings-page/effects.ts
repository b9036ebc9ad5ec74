/**
 * Derives from the broker's source code whether a setting takes effect: it does if code other than validation reads it.
 */
import { brokerConfigDefinition } from '../../config/broker-config-lookup.ts';
import { GROUP_CONFIGS } from '../../controller/group-config.ts';
import { checkTopicConfigs, TOPIC_CONFIGS } from '../../log/log-config.ts';
import { type CompressionType, compress } from '../../protocol/compression.ts';
import { unsupportedValue } from '../../security/setting-support.ts';
import { isTest, sourceFiles } from '../architecture/source-files.ts';

/** `fixed`: nothing reads the setting, and values that would require other behavior are rejected. */
export type Effect = 'yes' | 'fixed' | 'no';

const BROKER_SIDE = /^core\/(broker|controller|groups|log|quorum|replica|security|shares|transactions)\//;
/** These files name settings only to define, validate or describe them. */
const NOT_READERS =
  /\/(config\/(alterations|dropped|entries|rules|security-audit|synonyms|group-settings)|setting-support|log-config|group-config)\.ts$|testing/;

const sources = sourceFiles().filter(({ path }) => BROKER_SIDE.test(path) && !isTest(path));
const code = (text: string): string => text.replaceAll(/\/\*\*.*?\*\/|^\s*\/\/[^\n]*/gms, '');
const sourceOf = (path: string): string => code(sources.find((each) => each.path === `core/${path}`)!.text);
const readers = sources
  .filter(({ path }) => !NOT_READERS.test(path))
  .map(({ text }) => code(text))
  .join('\n')
  // `defaultNumber` returns the built-in default, whatever is configured.
  .replaceAll(/defaultNumber\('[^']+'\)/g, '');

/** Names that the code composes. `file` must contain `template`, and each capture of `name` as a string literal. */
// biome-ignore format: a table, one entry a line
const COMPOSED: readonly (readonly [name: RegExp, file: string, template: RegExp])[] = [
  [/^((?:controller\.|replication\.)?quota\.window)\.(?:num|size\.seconds)$/, 'broker/quotas/quotas.ts', /\}\.num`.*\}\.size\.seconds`/s],
  [/^(leader|follower)\.replication\.throttled\.(?:rate|replicas)$/, 'broker/quotas/replication-throttle.ts', /throttled\.rate`.*throttled\.replicas`/s],
  [/^share\.coordinator\.state\.topic\.(.+)$/, 'broker/controller-link/topic-creation.ts', /`share\.coordinator\.state\.topic\.\$/],
  [/^ssl\.(keystore|truststore)\.password$/, 'security/tls-settings.ts', /own\('password'\)/],
  [/^sasl\.login\.(.+)$/, 'security/token-cache.ts', /`sasl\.login\.\$/],
  [/^sasl\.oauthbearer\.assertion\.(?:claim\.(iss|sub|aud)|file|(.+))$/, 'security/token-retriever.ts', /ASSERTION\}file/],
];

function isRead(name: string): boolean {
  if (readers.includes(`'${name}'`)) return true;
  return COMPOSED.some(([pattern, file, template]) => {
    const [match, ...parts] = pattern.exec(name) ?? [];
    const text = sourceOf(file);
    return match !== undefined && template.test(text) && parts.every((part) => !part || text.includes(`'${part}'`));
  });
}

/** Whether `file` copies the setting into a field of a config object, and other code uses that field. */
function isFieldUsed(name: string, file: string): boolean {
  const field = new RegExp(`(\\w+)(?::| =) (?:number|value|text)\\('${name}'\\)`).exec(sourceOf(file))?.[1];
  return field !== undefined && new RegExp(`\\b${field}\\b`).test(readers);
}

/** Whether the codec's output depends on the level. */
function hasLevels(codec: CompressionType): boolean {
  const sample = Buffer.from(readers.slice(0, 50_000));
  return /\bcompressionLevel\b/.test(readers) && !compress(codec, sample, 1).equals(compress(codec, sample, 9));
}

export function topicEffect(name: string): Effect {
  const codec = /^compression\.(\w+)\.level$/.exec(name)?.[1];
  if (codec !== undefined) return hasLevels(codec as CompressionType) ? 'yes' : 'no';
  if (isFieldUsed(name, 'log/log-config.ts') || isRead(name)) return 'yes';
  const isBoolean = TOPIC_CONFIGS.get(name)!.type === 'boolean';
  return isBoolean && checkTopicConfigs(new Map([[name, 'true']])) !== null ? 'fixed' : 'no';
}

export function groupEffect(name: string): Effect {
  const isReset = name === 'share.auto.offset.reset' && /\bshareAutoOffsetReset\b/.test(readers);
  return isReset || isFieldUsed(name, 'broker/config/group-settings.ts') ? 'yes' : 'no';
}

export function brokerEffect(name: string): Effect {
  const topics = [...TOPIC_CONFIGS.values()].filter((each) => each.brokerSynonyms.some((one) => one.name === name));
  const groups = [...GROUP_CONFIGS.values()].filter((each) =>
    [each.brokerSynonym, each.lowest, each.highest].includes(name),
  );
  const inherited = [...topics.map((each) => topicEffect(each.name)), ...groups.map((each) => groupEffect(each.name))];
  if (inherited.includes('yes') || isRead(name)) return 'yes';
  const isRestricted = unsupportedValue(name, 'other') !== null || brokerConfigDefinition(name)!.oneOf?.length === 1;
  return isRestricted ? 'fixed' : 'no';
}
