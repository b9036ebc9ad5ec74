// Plants generated secrets in every source of a check, and searches all that the check writes for them.
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, type TestContext, test } from 'vitest';
import { resolveSecrets } from '../check/service/secrets/resolve.ts';
import {
  ALPHABETS,
  leakIn,
  ORDINARY_ENVIRONMENT,
  SPELLINGS,
  secrets,
} from '../check/service/secrets/test/surroundings.ts';
import { BARE_ENV, directoryFor, directoryWith } from '../check/service/test/checks.ts';
import { optionsOf } from './check-options.ts';

const SERVICE = join(import.meta.dirname, '../check/service/secrets/test/leaking-service.ts');
const SOURCES = [
  'exported',
  'flag',
  'file',
  'dotenv',
  'properties',
  'yaml',
  'compose',
  'envFile',
  'template',
  'url',
  'reader',
  'header',
  'argument',
] as const;
type Planted = Readonly<Record<(typeof SOURCES)[number] | 'inNames', string>>;

/** `inNames` is valid in the name of a topic. */
const planted = fc.noShrink(
  fc.record({
    inNames: secrets(ALPHABETS.slice(1, 2)),
    ...Object.fromEntries(SOURCES.map((name) => [name, secrets()])),
  }),
) as fc.Arbitrary<Planted>;

function projectWith(context: TestContext, each: Planted): string {
  const quoted = (text: string): string => JSON.stringify(text.replaceAll('$', '$$$$'));
  return directoryWith(context, {
    // In double quotes, a dollar sign starts a reference.
    '.env': `REGION="${each.dotenv.replace(/["\\]/g, '\\$&')}"\nTENANT=${each.inNames}\n`,
    'application.properties': `partner.handle=${each.properties.replaceAll('\\', '\\\\')}\n`,
    'config/application-prod.yml': `partner: { label: ${JSON.stringify(each.yaml)} }\n`,
    'compose.yaml': `services:
  billing:
    build: .
    env_file: [{ path: billing.env, format: raw }]
    environment:
      FLAVOR: ${quoted(each.compose)}
      STORE_URL: redis://:${encodeURIComponent(each.url)}@store:6379
      LOG_LEVEL: info
  store: { image: redis, ports: ['1:6379'] }\n`,
    'billing.env': `COLOR=${each.envFile}\nMOTTO=Correct horse, battery staple\n`,
    'billing.json': JSON.stringify({ brokers: '{bootstrap}', mood: each.template }, null, 2),
  });
}

function mqlab(
  cwd: string,
  env: NodeJS.ProcessEnv,
  ...words: string[]
): Promise<{ code: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) =>
    execFile(
      process.execPath,
      [join(import.meta.dirname, 'main.ts'), 'check', ...words],
      { cwd, env: { ...env, ...BARE_ENV } },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    ),
  );
}

function expectNoLeak(outputs: Readonly<Record<string, string>>, all: Planted): void {
  const leaks = Object.entries(outputs).flatMap(([output, text]) =>
    Object.entries(all).flatMap(([source, secret]) => {
      const leak = leakIn(text, secret);
      return leak === undefined ? [] : `${output} has ${leak} from ${source}`;
    }),
  );
  expect(leaks).toEqual([]);
}

function filesIn(directory: string): Record<string, string> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return Object.fromEntries(files.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'utf8')]));
}

test(
  'no output of a check has eight characters of a secret that the service reveals',
  { timeout: 300_000 },
  (context) =>
    fc.assert(
      fc.asyncProperty(planted, async (each) => {
        const [cwd, out, state] = [projectWith(context, each), directoryFor(context), directoryFor(context)];
        const spellings = Object.values(SPELLINGS);
        const revealed = spellings.flatMap((spell, at) =>
          SOURCES.map((source) => spell(each[source]).slice(at % 3, at % 2 === 0 ? undefined : 20)),
        );
        writeFileSync(join(cwd, 'revealed.json'), JSON.stringify([each.inNames, ...revealed]));
        const config = {
          env: { PAYMENTS_URL: '{http}', SHAPE: each.file },
          seed: `true 'postgres://app:${encodeURIComponent(each.reader).replaceAll("'", '%27')}@localhost/shop'`,
        };
        writeFileSync(join(cwd, 'mqlab.yaml'), JSON.stringify(config));
        const env = {
          ...ORDINARY_ENVIRONMENT,
          PATH: process.env.PATH,
          XDG_CACHE_HOME: out,
          XDG_STATE_HOME: state,
          CITY: each.exported,
        };
        const flags = ['--topic', 'orders', '--faults', 'dependency-error', '--template', 'billing.json', '--out', out];
        flags.push('--junit', join(out, 'junit.xml'), '--env', `SIZE=${each.flag}`, '--header', `trace=${each.header}`);
        flags.push('--ignore', `topic trace-${each.inNames}`, '--expect', `topic audit-${each.inNames}=at-least-once`);
        const command = ['--', process.execPath, SERVICE, 'revealed.json', '{dir}', `--mode=${each.argument}`];

        const failed = await mqlab(cwd, env, ...flags, '--json', ...command);
        expect(failed.code, failed.stderr).toBe(1);
        const { violations, effects } = JSON.parse(failed.stdout);
        expect(violations).toMatchObject([
          { kind: 'lost', ids: expect.arrayContaining([expect.stringMatching(/^order-\d+$/)]) },
        ]);
        expect(violations[0].log.join()).toContain('***');
        expect(effects.map(({ name }: { name: string }) => name)).toContain('topic audit-***');
        const judged = await mqlab(cwd, env, '--judge', join(out, 'check-history.json'), '--expect', 'at-least-once');
        expect(judged.code).toBe(1);
        expect(judged.stdout).toMatch(/^topic trace-\*+ .* not judged/m);
        const broken = await mqlab(cwd, env, ...flags, ...command, '--exit');
        expect(broken).toMatchObject({ code: 2, stderr: expect.stringContaining('cannot use ***') });

        const terminal = [failed, judged, broken].map(({ stdout, stderr }) => stdout + stderr).join();
        expect(Object.keys(filesIn(out)).length).toBeGreaterThanOrEqual(5);
        expectNoLeak({ terminal, ...filesIn(out) }, each);
      }),
      { numRuns: 1 },
    ),
);

test('--init copies no secret, and a check finds those of Compose without exported variables', (context) =>
  fc.assert(
    fc.asyncProperty(planted, async (each) => {
      const cwd = projectWith(context, each);
      const reader = `STORE_URL=redis://:${encodeURIComponent(each.reader)}@127.0.0.1:1`;
      const flags = [
        '--init',
        '--topic',
        'orders',
        '--env',
        `SIZE=${each.flag}`,
        '--header',
        `trace=${each.header}`,
        '--reader',
        reader,
      ];
      const { code, stdout, stderr } = await mqlab(cwd, {}, ...flags, '--', 'billing', `--mode=${each.argument}`);
      expect(code, stderr).toBe(0);
      const written = readFileSync(join(cwd, 'mqlab.yaml'), 'utf8');
      expectNoLeak({ terminal: stdout + stderr, written }, each);
      expect(written).not.toContain('battery');
      expect(written).toContain('LOG_LEVEL: info');

      const needed = [...stdout.matchAll(/^Set +(\w+)/gm)].map(([, name]) => [name!, 'a']);
      expect(needed).toHaveLength(4);
      expect(
        resolveSecrets(optionsOf([], { config: join(cwd, 'mqlab.yaml') }), Object.fromEntries(needed)),
      ).toMatchObject({
        env: { FLAVOR: each.compose, COLOR: each.envFile, MOTTO: 'Correct horse, battery staple' },
        dependencies: { STORE_URL: `redis://:${encodeURIComponent(each.url)}@127.0.0.1:1` },
      });
    }),
    { numRuns: 2 },
  ));
