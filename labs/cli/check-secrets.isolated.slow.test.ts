import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { checkService } from '../check/service/check-service.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import type { ServiceResult } from '../check/service/result.ts';
import { resolveSecrets } from '../check/service/secrets/resolve.ts';
import { tokenOf, withOptionsKey } from '../check/service/setup/token.ts';
import { BARE_ENV, directoryFor, optionsFor } from '../check/service/test/checks.ts';
import { cacheOptions } from './check-cache.ts';
import { optionsOf } from './check-options.ts';

const FAULT = { kind: 'kill-after', point: 'STORE#1', isAtEnd: false };
const checkOf = (password: string, argument = 'a'): ServiceCheck => ({
  command: ['billing', argument],
  dependencies: { STORE: `redis://:${password}@localhost` },
});
const replayed = (key: string): ServiceCheck =>
  resolveSecrets(optionsOf([], { replay: withOptionsKey(tokenOf({}, FAULT), key) }));
beforeEach((context) => void vi.stubEnv('XDG_STATE_HOME', directoryFor(context)));
afterEach(() => void vi.unstubAllEnvs());

test('--init writes a reference in place of a password, and a check needs its variable', async (context) => {
  const cwd = directoryFor(context);
  const flags = [
    '--init',
    '--topic',
    'orders',
    '--dependency',
    'STORE=redis://:Hunter77x@localhost',
    '--',
    'billing',
    'a',
  ];
  const stdout = execFileSync(process.execPath, [join(import.meta.dirname, 'main.ts'), 'check', ...flags], {
    cwd,
    env: BARE_ENV,
    encoding: 'utf8',
  });
  const config = join(cwd, 'mqlab.yaml');
  expect(stdout).toContain('STORE_PASSWORD to the secret in dependencies.STORE');
  expect(stdout + readFileSync(config, 'utf8')).not.toContain('Hunter');
  const options = optionsOf([], { config });
  await expect(checkService(options)).rejects.toThrow('STORE_PASSWORD is not set');
  expect(resolveSecrets(options, { STORE_PASSWORD: 'Hunter77x' })).toMatchObject(checkOf('Hunter77x'));
});

test('--init copies a name from the Compose file, and only addresses, numbers and short words from an env file', (context) => {
  const cwd = directoryFor(context);
  const worker = { build: '.', env_file: 'local.env', environment: { GROUP: 'billing-service' } };
  writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services: { worker } }));
  writeFileSync(join(cwd, 'local.env'), 'PARTNER=open-sesame\nLEVEL=info\nTTL=86400000\nSITE=shop.example.com\n');
  const flags = ['check', '--init', '--topic', 'orders', '--', 'billing'];
  const main = join(import.meta.dirname, 'main.ts');
  const stdout = execFileSync(process.execPath, [main, ...flags], { cwd, env: BARE_ENV, encoding: 'utf8' });
  const config = join(cwd, 'mqlab.yaml');
  expect(stdout + readFileSync(config, 'utf8')).not.toContain('sesame');
  const options = optionsOf([], { config });
  expect(options.secrets).toEqual(['PARTNER']);
  expect(resolveSecrets(options, {}).env).toMatchObject({ PARTNER: 'open-sesame', GROUP: 'billing-service' });
});

test('a token depends on no secret, even one that mqlab cannot recognize', (context) => {
  const [first, second] = [checkOf('one', 'two'), checkOf('three', 'four')].map((options) => {
    vi.stubEnv('XDG_CACHE_HOME', directoryFor(context));
    return [tokenOf(options, FAULT), cacheOptions(options).key];
  });
  expect(first).toEqual(second);
});

test('checks with different commands keep separate options, and a new password replaces the old one', (context) => {
  vi.stubEnv('XDG_CACHE_HOME', directoryFor(context));
  const [a, b] = [cacheOptions(checkOf('old')), cacheOptions(checkOf('old', 'b'))];
  expect(cacheOptions(checkOf('new'))).toEqual({ ...a, hasSecrets: true });
  expect([replayed(a.key), replayed(b.key)]).toMatchObject([checkOf('new'), checkOf('old', 'b')]);
  expect(statSync(a.path).mode & 0o077).toBe(0);
});

test('a password that is in an environment variable stays out of the cache', (context) => {
  vi.stubEnv('XDG_CACHE_HOME', directoryFor(context));
  vi.stubEnv('MY_PASSWORD', 'Hunter77x');
  const { key, path, hasSecrets } = cacheOptions(checkOf('Hunter77x'));
  expect(hasSecrets).toBe(false);
  expect(readFileSync(path, 'utf8')).not.toContain('Hunter');
  expect(replayed(key)).toMatchObject(checkOf('Hunter77x'));
});

test('the cache keeps a password encrypted, and a replay without the key says what to do', (context) => {
  vi.stubEnv('XDG_CACHE_HOME', directoryFor(context));
  const { key, path } = cacheOptions(checkOf('Hunter77x'));
  expect(readFileSync(path, 'utf8')).not.toContain('Hunter');
  expect(replayed(key)).toMatchObject(checkOf('Hunter77x'));
  vi.stubEnv('XDG_STATE_HOME', directoryFor(context));
  expect(() => replayed(key)).toThrow(/replay\.key is not their key\. Add the options/);
});

test('a reference is resolved from .env unless its variable is exported, also for a shell command', (context) => {
  const cwd = directoryFor(context);
  writeFileSync(join(cwd, '.env'), 'PARTNER=from-file\nSTORE=redis://:Hunter77x@store');
  const options = {
    cwd,
    secrets: ['PARTNER', 'STORE_PASSWORD'],
    env: { A: `\${PARTNER}` },
    seed: `seed "\${STORE_PASSWORD}"`,
  };
  expect(resolveSecrets(options, {})).toEqual({ ...options, env: { A: 'from-file', STORE_PASSWORD: 'Hunter77x' } });
  expect(resolveSecrets(options, { PARTNER: 'exported' }).env?.A).toBe('exported');
});

test('the error about a malformed flag does not repeat its secret', () => {
  expect(() => optionsOf(['a'], { header: ['X-Partner: Xk3j9aQ2pL7vB4nM'] })).toThrow(
    'X-Partner: ***: expected NAME=VALUE',
  );
});

test('accept takes the real and the masked name of an effect that has a secret', async (context) => {
  const token = 'xkqjzvbnwqxzkjvq';
  const check = (effect: string): Promise<ServiceResult> =>
    checkService({
      ...optionsFor(context, 'http', {
        faults: 'duplicate',
        effectsHttp: false,
        env: { URL: `{http}/${token}`, TENANT: token },
      }),
      expect: 'exactly-once',
      accept: [{ kind: 'duplicated', effect, reason: 'Known' }],
    });
  for (const result of await Promise.all([check(`POST /${token}/charges`), check('POST /***/charges')])) {
    expect(result).toMatchObject({ verdict: 'pass', accepted: [{ effect: 'POST /***/charges', status: 'occurred' }] });
    expect(JSON.stringify(result)).not.toContain(token.slice(0, 8));
  }
});
