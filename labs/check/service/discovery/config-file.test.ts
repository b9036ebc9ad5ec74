import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { configText, readConfig } from './config-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-config-'));
afterAll(() => rmSync(directory, { recursive: true }));

function read(name: string, content: string | Buffer): unknown {
  writeFileSync(join(directory, name), content);
  return readConfig('--config', join(directory, name));
}

const FILES = {
  'a.yaml': '# The service\ntopic: café # why\nenv:\n  URL: http://a/#b\n',
  'a.json': '// The service\n{\n  "topic": "café", /* why */\n  "env": { "URL": "http://a/#b", },\n}\n',
};

test.for(Object.entries(FILES))(
  'readConfig() reads %s with a BOM, CRLF, tabs, non-breaking spaces or UTF-16, and rejects what it cannot decode',
  ([name, text]) => {
    const utf16 = (each: string): Buffer => Buffer.from(each, 'utf16le');
    const forms = [
      text,
      `\uFEFF${text}`,
      text.replaceAll('\n', '\r\n'),
      text.replace(/(?<=topic"?): /g, ':\u00a0'),
      text.replaceAll('\n  ', '\n\t'),
    ];
    for (const form of [...forms, utf16(`\uFEFF${text}`), utf16(`\uFEFF${text}`).swap16()]) {
      expect(read(name, form)).toEqual({ topic: 'café', env: { URL: 'http://a/#b' } });
    }
    for (const form of [Buffer.from(text, 'latin1'), utf16(text)])
      expect(() => read(name, form)).toThrow('Save the file as UTF-8');
  },
);

test('in YAML, an unquoted {placeholder} and the values of env and command are read as strings', () => {
  const text = 'key: {id}\ncommand: [app, {port}, 1.10]\nenv: {URL: {http}, PIN: 0123, ON: true}\ntimeLimit: 60.0\n';
  expect(read('a.yaml', text)).toEqual({
    key: '{id}',
    command: ['app', '{port}', '1.10'],
    env: { URL: '{http}', PIN: '0123', ON: 'true' },
    timeLimit: 60,
  });
});

test.for([
  ['a.yaml', 'a: 1\nurl: {http}/hunter2\n', /line 2: a value with a placeholder in braces must be in quotes/],
  ['a.yaml', 'a: 1\na: hunter2\n', /line 2: this option is set twice/],
  ['a.yaml', 'a: 1\nb: *hunter2\n', /line 2: .*must be in quotes/],
  ['a.yaml', 'a: 1\nb: !hunter2\n', /line 2: .*must be in quotes/],
  ['a.yaml', 'a: 1\nb: “hunter2”\n', /line 2: expected straight quotes/],
  ['a.yaml', 'a:\n    b: hunter2\n  c: 1\n', /line 3: the indentation/],
  ['a.yaml', 'password=hunter2\n', /line 1: expected "name: value"/],
  ['a.json', '{\n"a": hunter2\n}', /line 2: expected a JSON value/],
  ['a.json', '{\n"a": "hunter2"\n"b": 1}', /line 3: expected ',' or '}'/],
  ['a.json', '{\n"a": "hunter2",\n"b": [', /line 3: a value or a closing bracket is missing/],
  ['a.yaml', '```yaml\na: hunter2\n```', /line 1: .*code fence/],
  ['a.json', '', /line 1: .*empty/],
] as const)(
  '%s with the content %j is rejected with the line number, without showing the secret in the error',
  ([name, text, message]) => {
    expect(() => read(name, text)).toThrow(message);
    expect(() => read(name, text)).toThrow(/^--config .*a\.\w+, (?!.*hunter2)/);
  },
);

test('readConfig() throws an error that names a missing file', () => {
  expect(() => readConfig('--config', 'none.yaml')).toThrow('--config none.yaml: no such file');
});

test('configText() writes YAML with a comment above each option, and readConfig() reads the same options back', () => {
  const options = {
    command: ['node', 'a b.js'],
    message: '{"id":"{id}"}',
    env: { URL: '{http}', N: '1' },
    topic: undefined,
  };
  const text = configText(options, { '': 'Head', message: 'One\nTwo', 'env.URL': 'A stub' });
  expect(text).toMatch(
    /^# Head\n\ncommand:[\s\S]*\n\n# One\n# Two\nmessage: '[\s\S]*\n {2}# A stub\n {2}URL: '\{http\}'\n/,
  );
  expect(read('a.yaml', text)).toEqual(options);
});
