import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, type TestContext, test, vi } from 'vitest';
import type { ServiceCheck } from '../check/service/options.ts';
import { tokenOf, withOptionsKey } from '../check/service/setup/token.ts';
import { directoryFor } from '../check/service/test/checks.ts';
import { cacheOptions } from './check-cache.ts';
import { type CheckFlags, optionsOf } from './check-options.ts';

const FAULT = { kind: 'kill-after', point: 'STORE#1', isAtEnd: false };
afterEach(() => void vi.unstubAllEnvs());

/** The options with which a token of `saved` is replayed, if the service's directory has that config file. */
function replayed(context: TestContext, saved: ServiceCheck, yaml: string, flags: CheckFlags = {}): ServiceCheck {
  const cwd = directoryFor(context);
  const config = join(cwd, 'mqlab.yaml');
  vi.stubEnv('XDG_CACHE_HOME', cwd);
  writeFileSync(config, yaml);
  const replay = withOptionsKey(tokenOf({}, FAULT), cacheOptions({ command: ['billing'], cwd, ...saved }).key);
  const { isolate, allow } = optionsOf([], { replay, ...flags, ...(flags.config && { config }) });
  return { isolate, allow };
}

test.for<[ServiceCheck, string, CheckFlags, ServiceCheck]>([
  [{}, 'topic: orders', {}, {}],
  [{}, 'isolate: true', {}, { isolate: true }],
  [{ isolate: false }, 'isolate: auto\nallow: [a:1]', {}, { isolate: 'auto', allow: ['a:1'] }],
  [{ isolate: 'auto' }, 'isolate: true', {}, { isolate: true }],
  [{ isolate: true }, 'isolate: auto', {}, { isolate: true }],
  [{ isolate: true, allow: ['a:1'] }, 'isolate: false', {}, { isolate: true, allow: ['a:1'] }],
  [{ isolate: true, allow: ['a:1', 'b:2'] }, 'isolate: true\nallow: [b:2, c:3]', {}, { isolate: true, allow: ['b:2'] }],
  [{ isolate: true, allow: ['a:1'] }, 'isolate: true', { allow: ['a:1'] }, { isolate: true, allow: ['a:1'] }],
  [{}, 'isolate: true', { isolate: 'false' }, { isolate: false }],
  [{ isolate: true }, 'topic: orders', { config: 'given' }, { isolate: true }],
  [{ isolate: true }, 'isolate: auto\nallow: [a:1]', { config: 'given' }, { isolate: true, allow: ['a:1'] }],
])('a token of %j with the config %j and the flags %j replays with %j', ([saved, yaml, flags, expected], context) => {
  expect(replayed(context, saved, yaml, flags)).toEqual(expected);
});

test('a token is not replayed beside a config file that cannot be parsed', (context) => {
  expect(() => replayed(context, {}, 'isolate: [true')).toThrow('mqlab.yaml');
});
