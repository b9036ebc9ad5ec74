// No test here starts a service or opens a connection.
import { appendFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIB } from '@mqlab/core/ports/real/file-limits.ts';
import { zipSync } from 'fflate';
import { expect, type TestContext, test } from 'vitest';
import { previewGate } from '../rig/real/gate.ts';
import { settingsOf } from '../setup/settings.ts';
import { directoryWith } from '../test/checks.ts';

/** Beyond the limit of a config file with any heap. */
const BYTES = 65 * MIB;

function withOversized(context: TestContext, name: string, end: string | Uint8Array = ''): string {
  const cwd = directoryWith(context, { [name]: '#!' });
  // What follows lies across the end of a chunk.
  truncateSync(join(cwd, name), BYTES - 16);
  appendFileSync(join(cwd, name), end);
  return cwd;
}

const gate = (cwd: string, command: string): string =>
  previewGate(settingsOf({ cwd, command, isolate: false }, false), {}).join('\n');

test.for([
  ['.env', 'app'],
  ['.env.local', 'app'],
  ['compose.yaml', 'app'],
  ['application.yml', 'app'],
  ['package.json', 'npm start'],
  ['arguments', 'java @arguments'],
  ['app.toml', 'app app.toml'],
  ['app.json', 'app --config app.json'],
] as const)('an oversized %s stops the check of "%s"', ([name, command], context) => {
  expect(() => gate(withOversized(context, name), command)).toThrow(`${name}: it is larger than the limit of`);
});

test.for(['bundle.js', 'model.bin', 'pom.xml'])('a large %s does not stop a check', (name, context) => {
  expect(gate(withOversized(context, name), `app ${name}`)).toBe('');
});

test('a large data file is searched for brokers to its end, and the check says how', (context) => {
  const gateWith = (end: string): string =>
    gate(directoryWith(context, { 'model.json': ' '.repeat(BYTES - 16) + end }), 'app --model model.json');
  expect(gateWith('{"size":9092}')).toMatch(/^model\.json is too large/);
  for (const end of ['{"bus": "amqp://mq.invalid"}', '{"brokers": ["mq.invalid:31009"]}'])
    expect(() => gateWith(end)).toThrow(/model\.json.*real broker/s);
});

test('the settings of a large jar are read, and an oversized entry stops the check', (context) => {
  const settings = Buffer.from('spring.kafka.bootstrap-servers=mq.invalid:9092\napp.bus=mq.invalid:9092');
  const jar = Buffer.from(zipSync({ 'application.properties': settings }));
  const cwd = withOversized(context, 'app.jar', jar);
  expect(gate(cwd, 'java -jar app.jar')).toContain('APP_BUS');
  jar.writeUInt32LE(BYTES, jar.indexOf('PK\x01\x02') + 24);
  writeFileSync(join(cwd, 'app.jar'), jar);
  expect(() => gate(cwd, 'java -jar app.jar')).toThrow(
    'application.properties in app.jar: it is larger than the limit',
  );
});
