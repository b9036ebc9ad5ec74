import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { expect, type TestContext, test } from 'vitest';
import { parse } from 'yaml';
import { settingsOf } from '../check/service/setup/settings.ts';
import { directoryFor } from '../check/service/test/checks.ts';
import { type CheckFlags, optionsOf } from './check-options.ts';
import { schemaText } from './check-schema.ts';

function read(context: TestContext, text: string, flags: CheckFlags = {}) {
  const config = join(directoryFor(context), text.startsWith('{') ? 'mqlab.json' : 'mqlab.yaml');
  writeFileSync(config, text);
  return optionsOf(['app'], { config, ...flags });
}

test.for([
  [
    'message: { id: {id}, n: 12345678901234567890, price: 1.10, zip: 0123, tel: +49, env: 1 }',
    { message: '{"id":"{id}","n":12345678901234567890,"price":1.10,"zip":"0123","tel":"+49","env":1}' },
  ],
  ['{ "$schema": "a", "message": { "n": 12345678901234567890 } }', { message: '{"n":12345678901234567890}' }],
  ['stubs: { /a: { body: { n: 12345678901234567890 } } }', { stubs: { '/a': { body: '{"n":12345678901234567890}' } } }],
  ['x-env: &env { PORT: 010, V: 1.10 }\nenv: { <<: *env }', { env: { PORT: '010', V: '1.10' } }],
  ['key: { id }\ntopic: 2024\nheader: { v: 1.10 }', { key: '{id}', topic: '2024', headers: { v: '1.10' } }],
  ['partitions: "3"', { partitions: 3 }],
  ['topics:\n  - name: a\n\tpartitions: 2', { topics: [{ name: 'a', partitions: 2 }] }],
  ['dependency-port: [DB=5432]', { dependencyPorts: { DB: 5432 } }],
  [
    'topics: [a, { name: b, partitions: 2, configs: { retention.ms: -1 } }]',
    { topics: ['a', { name: 'b', partitions: 2, configs: { 'retention.ms': '-1' } }] },
  ],
] as const)('the config %j keeps its values', ([text, expected], context) => {
  expect(read(context, text)).toMatchObject(expected);
});

test.for([
  ['dependancies: hunter2', 'Unknown option "dependancies". Did you mean "dependencies"?'],
  ['services: { a: { environment: hunter2 } }', 'Unknown option "services.a.environment". Did you mean "env"?'],
  ['topics: [{ name: a, partition: 2 }]', 'Unknown option "topics.1.partition". Did you mean "partitions"?'],
  ['secrets: hunter2', 'Option "secrets": expected list of strings, got a string'],
  ['env: { A: [hunter2] }', 'Option "env.A": expected string, got a list'],
  ['services: [hunter2]', 'Option "services": expected object, got a list'],
  ['message: { id: {id}, pin:hunter2 }', 'with a space after the colon'],
  ['topics: ["a:0"]', '--create-topic a, partitions 0: expected an integer from 1 to 1000'],
  ['topics: [{ partitions: 1 }]', 'needs a "name"'],
  ['dependencyPorts: { DB: "redis://:hunter2@a" }', 'DB: expected only a port'],
  ['dependencyPorts: { DB: 5432 }', 'expected the name of a dependency'],
  [
    'dependencyPorts: { DB: 6379 }\ndependencies: { DB: "redis://:hunter2@localhost" }',
    'Run the test database on another port',
  ],
] as const)('the config %j is rejected without showing a password', ([text, message], context) => {
  const load = () => settingsOf(read(context, text, { topic: 'orders' }));
  expect(load).toThrow(message);
  expect(load).not.toThrow('hunter2');
});

test('--create-topic and --dependency-port add to the file', (context) => {
  const options = read(context, 'topics: [a]\ndependencyPorts: { A: 1 }', {
    createTopic: ['b:2'],
    dependencyPort: ['B=2'],
  });
  expect(options).toMatchObject({ topics: ['a', 'b:2'], dependencyPorts: { A: 1, B: 2 } });
});

test('the JSON Schema accepts released config files, and rejects wrong keys and values', () => {
  const isValid = new Ajv({ allowMatchingProperties: true }).compile(JSON.parse(schemaText()));
  for (const name of ['mqlab.yaml', 'rich.yaml']) {
    isValid(parse(readFileSync(join(import.meta.dirname, 'test/upgrade/check-b052cdd', name), 'utf8')));
    expect(isValid.errors).toBeNull();
  }
  const wrong = [
    { topik: 'a' },
    { partitions: 17 },
    { profile: 'fast' },
    { time_limit: true },
    { topics: [{ nam: 'a' }] },
  ];
  expect(wrong.filter((each) => isValid(each))).toEqual([]);
});
