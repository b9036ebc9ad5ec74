/**
 * Renders core/docs/settings.md from the config definitions and `descriptions.txt`.
 *
 * In `descriptions.txt`, `# Title` starts a section. Every other line is a name and its description. A name may start
 * or end with `*`. Broker settings that only provide a default or a bound for topics and groups need no entry.
 */
import { readFileSync } from 'node:fs';
import type { BrokerConfigDefinition } from '../../config/broker-config-definition.ts';
import { DEFINITIONS, KNOWN } from '../../config/broker-config-lookup.ts';
import type { ConfigDefinition } from '../../config/config-definition.ts';
import { GROUP_CONFIGS } from '../../controller/group-config.ts';
import { TOPIC_CONFIGS } from '../../log/log-config.ts';
import { brokerEffect, type Effect, groupEffect, topicEffect } from './effects.ts';

const INTRODUCTION = `# Settings

mqlab uses the names, types and defaults of Apache Kafka 4.3. This page is generated from the broker's definitions.

\`\`\`sh
mqlab broker --config server.properties --set num.partitions=3
mqlab configs --bootstrap-server 127.0.0.1:9092 --alter --entity-type topics --entity-name orders --add-config retention.ms=3600000
mqlab configs --bootstrap-server 127.0.0.1:9092 --alter --entity-type brokers --entity-default --add-config max.connections=500
\`\`\`

A topic or group setting overrides the broker's. For a broker, the first of these applies: its own dynamic value, the
cluster-wide dynamic default, the value it was started with, and the default. An unknown name prevents the start. A
setting that Kafka 4 removed, such as \`zookeeper.connect\`, is ignored with a warning.

| Column | Value | Meaning |
|---|---|---|
| Default | \`MAX\` | The largest value of the type, which means no limit. |
| Update | restart | The setting is read at startup. |
| | cluster | It can be changed at run time, for one broker or as the cluster-wide default. |
| | broker | It can be changed at run time, for one broker at a time. |
| | listener | It can be changed at run time, as \`listener.name.NAME.SETTING\` of one broker. |
| Effect | yes | The setting takes effect. |
| | fixed | mqlab has one built-in behavior. Values that would require another are rejected. |
| | **no** | The setting is accepted for compatibility and ignored. A broker logs a warning if it starts with a non-default value. |

Topic and group settings can all be changed at run time.`;

const TOPICS = 'Topic settings';
const GROUPS = 'Group settings';
const INHERITED = 'Topic and group defaults';
const OTHER = 'Other Kafka settings';

const SECTIONS = readFileSync(new URL('descriptions.txt', import.meta.url), 'utf8')
  .split(/^# /m)
  .slice(1)
  .map((section) => {
    const [title, ...lines] = section.trim().split('\n');
    return { title: title!, entries: lines.map((line) => /^(\S+) (.+)$/.exec(line)!.slice(1) as [string, string]) };
  });

function matches(pattern: string, name: string): boolean {
  if (pattern.startsWith('*')) return name.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

/** Removes from `left` the settings that the section describes, and returns them in the section's order. */
function take<D extends ConfigDefinition>(title: string, left: Map<string, D>): [D, string][] {
  const { entries } = SECTIONS.find((section) => section.title === title)!;
  return entries.flatMap(([pattern, text]) => {
    const found = [...left.values()].filter(({ name }) => matches(pattern, name));
    if (found.length === 0) throw new Error(`descriptions.txt: ${pattern} matches no setting`);
    for (const { name } of found) left.delete(name);
    return found.map((definition): [D, string] => [definition, text]);
  });
}

function takeAll<D extends ConfigDefinition>(title: string, definitions: ReadonlyMap<string, D>): [D, string][] {
  const left = new Map(definitions);
  const taken = take(title, left);
  if (left.size > 0) throw new Error(`descriptions.txt: no entry for ${[...left.keys()].join(', ')}`);
  return taken;
}

function inheritedDescription(name: string): string {
  for (const { name: topic, brokerSynonyms } of TOPIC_CONFIGS.values()) {
    const index = brokerSynonyms.findIndex((each) => each.name === name);
    const fallback = index > 0 ? ` if \`${brokerSynonyms[index - 1]!.name}\` is not set` : '';
    if (index >= 0) return `The default for the topic setting \`${topic}\`${fallback}.`;
  }
  for (const { name: group, brokerSynonym, lowest, highest } of GROUP_CONFIGS.values()) {
    const role = ['default', 'minimum', 'maximum'][[brokerSynonym, lowest, highest].indexOf(name)];
    if (role !== undefined) return `The ${role} for the group setting \`${group}\`.`;
  }
  throw new Error(`descriptions.txt: no entry for ${name}`);
}

const UNITS: Readonly<Record<string, readonly (readonly [number, string])[]>> = {
  ms: [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
  ],
  bytes: [
    [2 ** 30, 'GiB'],
    [2 ** 20, 'MiB'],
  ],
};

function valueText(name: string, value: string | null): string {
  if (value === null) return 'none';
  if (value === '') return 'empty';
  if (['2147483647', '9223372036854775807', '1.7976931348623157E308'].includes(value)) return '`MAX`';
  const units = UNITS[name.split('.').at(-1)!] ?? [];
  const unit = units.find(([size]) => Number(value) > 0 && Number(value) % size === 0);
  const text = value.replace(/^org\.apache\.kafka\..*\./, '…').replaceAll(',', ', ');
  return `\`${text}\`${unit === undefined ? '' : ` (${Number(value) / unit[0]} ${unit[1]})`}`;
}

function row(definition: BrokerConfigDefinition, text: string, effect: Effect, extra: string): string {
  const { name, type, defaultValue, kafkaDefault, oneOf, min, max } = definition;
  const kafka = kafkaDefault === undefined ? '' : ` Kafka's default: ${valueText(name, kafkaDefault)}.`;
  const isListed = oneOf !== undefined && !oneOf.some((each) => each.includes('.'));
  const values = isListed ? ` Values: ${oneOf.map((each) => `\`${each}\``).join(', ')}.` : '';
  const range = min === undefined ? '' : max === undefined ? ` ≥ ${min}` : ` ${min} to ${max}`;
  const cells = [
    `\`${name}\``,
    valueText(name, defaultValue),
    type + range,
    extra,
    effect === 'no' ? '**no**' : effect,
  ];
  return `| ${cells.join(' | ')} | ${text}${values}${kafka} |`;
}

function table(title: string, extraColumn: string, rows: readonly string[]): string {
  const head = `| Setting | Default | Type | ${extraColumn} | Effect | Description |\n|---|---|---|---|---|---|`;
  return `## ${title}\n\n${head}\n${rows.join('\n')}`;
}

function brokerTable(title: string, settings: readonly [BrokerConfigDefinition, string][]): string {
  const rows = settings.map(([each, text]) => {
    const scope = each.isPerListener ? 'listener' : each.isPerBroker ? 'broker' : 'cluster';
    return row(each, text, brokerEffect(each.name), each.isDynamic ? scope : 'restart');
  });
  return table(title, 'Update', rows);
}

export function renderSettingsPage(): string {
  const quoted = (name: string | null | undefined): string => (name ? `\`${name}\`` : '');
  const topics = takeAll(TOPICS, TOPIC_CONFIGS).map(([each, text]) =>
    row(each, text, topicEffect(each.name), quoted(each.brokerSynonyms[0]?.name)),
  );
  const groups = takeAll(GROUPS, GROUP_CONFIGS).map(([each, text]) =>
    row(each, text, groupEffect(each.name), quoted(each.brokerSynonym)),
  );
  const left = new Map([...DEFINITIONS, ...KNOWN]);
  const titles = SECTIONS.map(({ title }) => title).filter((title) => ![TOPICS, GROUPS, OTHER].includes(title));
  const brokers = titles.map((title) => brokerTable(title, take(title, left)));
  const other = brokerTable(OTHER, take(OTHER, left));
  const inherited = brokerTable(
    INHERITED,
    [...left.keys()].sort().map((name) => [left.get(name)!, inheritedDescription(name)]),
  );
  const link = (title: string): string =>
    `[${title}](#${title.toLowerCase().replace(/[()]/g, '').replaceAll(' ', '-')})`;
  const brokerLinks = [...titles, INHERITED, OTHER].map((title) => `  - ${link(title)}`);
  const contents = [`- ${link(TOPICS)}`, `- ${link(GROUPS)}`, '- Broker settings', ...brokerLinks].join('\n');
  const tables = [table(TOPICS, 'Broker setting', topics), table(GROUPS, 'Broker setting', groups)];
  return `${[INTRODUCTION, contents, ...tables, ...brokers, inherited, other].join('\n\n')}\n`;
}
