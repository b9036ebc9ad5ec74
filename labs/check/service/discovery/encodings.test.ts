// No test here starts a service or opens a connection.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { expect, type TestContext, test } from 'vitest';
import { previewGate } from '../rig/real/gate.ts';
import { maskerOf } from '../secrets/sources.ts';
import { settingsOf } from '../setup/settings.ts';
import { directoryWith } from '../test/checks.ts';

const LATIN1 = Buffer.from('# café\n', 'latin1');
const UNMARKED = Buffer.from('BROKER=kafka.invalid:9092\n', 'utf16le');
const BINARY = Buffer.from('7f454c460201010000fffe80', 'hex');
const STOPPED = 'Save the file as UTF-8.\nThe service was not started';

function projectWith(context: TestContext, name: string, bytes: Uint8Array): string {
  const cwd = directoryWith(context, {});
  writeFileSync(join(cwd, name), bytes);
  return cwd;
}

const gateOf = (cwd: string, command: string) => () => previewGate(settingsOf({ cwd, command }, false), {});

test.for([
  ['.env', 'app'],
  ['application.yml', 'app'],
  ['app.toml', 'app app.toml'],
  ['rules.json', 'app rules.json'],
  ['app.py', 'python app.py'],
  ['run.sh', './run.sh'],
  ['run.cmd', 'run.cmd'],
  ['package.json', 'npm start'],
  ['compose.yaml', 'app'],
] as const)('a %s that cannot be decoded stops the check of "%s"', ([name, command], context) => {
  for (const bytes of [LATIN1, UNMARKED, Buffer.concat([Buffer.from('A=1\n'), UNMARKED])]) {
    const gate = gateOf(projectWith(context, name, bytes), command);
    expect(gate).toThrow(`${name}: line `);
    expect(gate).toThrow('Save the file as UTF-8');
  }
});

test('a config file that cannot be decoded stops the check, also in a jar or behind a variable', (context) => {
  const jar = projectWith(context, 'app.jar', zipSync({ 'application.yml': LATIN1 }));
  expect(gateOf(jar, 'java -jar app.jar')).toThrow(`app.jar!/application.yml: line 1 is not UTF-8. ${STOPPED}`);
  const cwd = projectWith(context, 'app.ini', UNMARKED);
  expect(() => maskerOf({ cwd, command: 'app', env: { APP_CONFIG: 'app.ini' } }, {})).toThrow(STOPPED);
});

test.for([
  ['a compiled program', 'app', BINARY, './app'],
  ['a keystore', 'client.p12', BINARY, 'app --keystore-password-file client.p12'],
  ['an executable jar', 'app.jar', Buffer.concat([Buffer.from('#!/bin/bash\nexit 0\n'), BINARY]), './app.jar'],
  ['a bundle with a NUL in a string', 'app.js', Buffer.from('wasm = "\0asm"'), 'node app.js'],
  ['data in another encoding', 'orders.csv', LATIN1, 'app orders.csv'],
  ['a build file in another encoding', 'pom.xml', LATIN1, 'mvn spring-boot:run'],
  ['a properties file in ISO 8859-1', 'application.properties', LATIN1, 'app'],
  ['a script whose head ends inside a character', 'run.sh', Buffer.from(`#${'é'.repeat(9000)}`), './run.sh'],
] as const)('%s does not stop the check', ([, name, bytes, command], context) => {
  const cwd = projectWith(context, name, bytes);
  expect(gateOf(cwd, command)).not.toThrow();
  expect(() => maskerOf({ cwd, command }, {})).not.toThrow();
});

test.for(['latin1', 'utf8'] as const)('a password in a properties file in %s is masked', (encoding, context) => {
  const cwd = projectWith(context, 'application.properties', Buffer.from('db.password=crème-voilà\n', encoding));
  expect(maskerOf({ cwd, command: 'app' }, {}).text('with crème-voilà')).not.toMatch(/cr|voil/);
});
