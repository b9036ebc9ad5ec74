/** The engine asks a broker, a store or a fault for a property, never for its name. Comments and tests may use names. */
import { globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { describe, expect, test } from 'vitest';
import { FAULTS } from './faults/list.ts';

/** Without `text`, the whole file is exempt. */
interface Exception {
  readonly why: string;
  readonly files: RegExp;
  readonly text?: RegExp;
}

interface Family {
  readonly names: RegExp;
  /** Their directories and their list. */
  readonly home: RegExp;
  readonly exceptions: readonly Exception[];
}

const FAMILIES: Readonly<Record<string, Family>> = {
  brokers: {
    names: /kafka|rabbit|amqp/i,
    home: /^brokers\/(kafka\/|rabbitmq\/|list\.ts)/,
    exceptions: [
      {
        why: 'An example is for one broker',
        files: /^example\//,
      },
      {
        why: 'The gate must know the address of every broker, whichever one a check uses',
        files: /^discovery\/(brokers\/|compose\/roles|application|discover\.)|^stores\/address/,
      },
      { why: 'A framework has its data for each broker', files: /^frameworks\// },
      { why: 'Saved histories and replay tokens have these terms', files: /^broker-terms/ },
      {
        why: 'Saved histories have these types',
        files: /^(phrases|faults)\//,
        text: /'kafka-outage-\w+'|case '(kafka|amqp)'/g,
      },
      { why: 'The help for an option names its broker', files: /^setup\/option-table/ },
      {
        why: 'So does the help for a fault',
        files: /^faults\//,
        text: /^ {2}(description|details|titleZh):.*?['`],$/gms,
      },
      {
        why: "A service's framework or column can have the name",
        files: /^(faults|rig|stores)\//,
        text: /Kafka Streams|\(kafka \)/g,
      },
      { why: 'The masking of secrets must know every URL scheme', files: /^secrets\//, text: /\|amqp\b/g },
    ],
  },
  faults: {
    names: new RegExp(`'(${Object.keys(FAULTS).join('|')})'`),
    home: /^faults\//,
    exceptions: [
      {
        why: 'A rule for a cause may name a kind in a saved history, and ignores any other',
        files: /^judge\/|\/cause\.ts$/,
      },
      { why: 'A cause can have the name of a kind', files: /^frameworks\//, text: /causes: \[.*?\]/gs },
      { why: 'Saved facts and their labels can have the name of a kind', files: /^phrases\// },
      {
        why: 'So can an action of a proxy, and a kind of finding',
        files: /^(brokers|rig|saved|report)\/|^(kinds|setup\/accept)\.ts/,
        text: /'(denied|leader-change|unroutable|poison|tombstone|add-partition|aborted)'/g,
      },
      { why: 'A broker warns of what its own fault would show', files: /^brokers\//, text: /'broker-restart'/g },
      { why: 'A wait can leave held messages', files: /^(run\/(wait|baseline)|saved\/structure)/, text: /'leave'/g },
      { why: 'It asks which faults a saved check had', files: /^saved\/choices/, text: /'duplicate'/g },
      {
        why: 'An option and a duration',
        files: /^(rig\/setup|setup\/settings|timing)/,
        text: /'(outage|latency|hang|random)'/g,
      },
    ],
  },
  frameworks: {
    names: /celery|pidbox|kombu|dramatiq|faststream|\bnest(js)?\b|spring/i,
    home: /^frameworks\//,
    exceptions: [
      { why: 'The help for an option names its frameworks', files: /^setup\/option-table/ },
      {
        why: "Spring Boot's configuration is read and overridden before any framework is recognized",
        files: /^discovery\/|^setup\/compose|^(brokers|stores)\/(\w+\/)?definition/,
        text: /spring/gi,
      },
    ],
  },
  stores: {
    names:
      /postgres|pgsql|mysql|mariadb|mongo(?!ck)|(?<!a)redis|valkey|sqlite|elasticsearch|opensearch|minio|clickhouse|\b(5432|3306|6379|27017)\b/i,
    home: /^stores\/((postgresql|mysql|mongodb|redis|sqlite|elasticsearch|s3|clickhouse)\/|list\.ts)/,
    exceptions: [
      { why: '`sqlite` is the name of a released option', files: /./, text: /(?<![\w/'])sqlite\b(?![/'])/g },
      { why: 'The lists of options have that name as a key', files: /^setup\/|^rig\/setup/, text: /(?<!== )'sqlite'/g },
      {
        why: 'A sentence for people may give an example',
        files: /./,
        text: /(\b(such as|or a|The|An) |例如)[^'`\n]*/g,
      },
    ],
  },
};

const SOURCES = globSync('**/*.ts', { cwd: import.meta.dirname })
  .map((path) => path.replaceAll(sep, '/'))
  .filter((path) => !/\btest\b/.test(path))
  .map((path) => ({ path, text: readFileSync(join(import.meta.dirname, path), 'utf8') }));

/** The lines of code that have a name, each after its path. */
function mentionsIn(sources: typeof SOURCES, { names, home, exceptions }: Family): string[] {
  return sources.flatMap(({ path, text }) => {
    if (home.test(path)) return [];
    const code = exceptions
      .filter(({ files }) => files.test(path))
      .reduce(
        (rest, each) => (each.text ? rest.replace(each.text, '') : ''),
        text.replace(/^ *\/\*.*?\*\/|(^| )\/\/ [^\n]*/gms, ''),
      );
    return code.split('\n').flatMap((line) => (names.test(line) ? `${path}: ${line.trim()}` : []));
  });
}

describe.for(Object.entries(FAMILIES))('the names of %s', ([, family]) => {
  test('occur only in their directories and their list', () => {
    expect(mentionsIn(SOURCES, family)).toEqual([]);
  });

  test('have no exception that is not needed', () => {
    const without = (one: Exception): Family => ({
      ...family,
      exceptions: family.exceptions.filter((each) => each !== one),
    });
    expect(family.exceptions.filter((each) => mentionsIn(SOURCES, without(each)).length === 0)).toEqual([]);
  });
});

test.for([
  ["import { x } from '../brokers/kafka/tap.ts';", 1],
  ['if (broker === RABBITMQ) return;', 1],
  ["const url = 'amqp://localhost'; // A comment.", 1],
  ["  description: 'RabbitMQ restarts.',\n  points: ({ rig }) => rig.kafka,", 1],
  ['/**\n * On Kafka.\n */\nrun(); // On RabbitMQ.', 0],
] as const)('%j has %i lines of code with the name of a broker', ([text, count]) => {
  expect(mentionsIn([{ path: 'faults/new.ts', text }], FAMILIES.brokers!)).toHaveLength(count);
});

test.for([
  ["import { x } from '../stores/sqlite/locks.ts';", 1],
  ["if (protocol === 'redis' || port === 5432) return;", 1],
  ["if (kind === 'sqlite') return;", 1],
  ['const isMysql = true;', 1],
  ["fail('expected a URL, such as postgres://localhost', settings.sqlite);", 0],
] as const)('%j has %i lines of code with the name of a store', ([text, count]) => {
  expect(mentionsIn([{ path: 'setup/new.ts', text }], FAMILIES.stores!)).toHaveLength(count);
});
