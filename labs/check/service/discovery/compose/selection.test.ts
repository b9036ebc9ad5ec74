// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose's interpolation has the same syntax.
// The expected values are those of `docker compose config` in Compose 5.5.1.
import { expect, type TestContext, test } from 'vitest';
import { fromCompose } from '../../setup/compose.ts';
import { directoryWith } from '../../test/checks.ts';
import { readProject } from './project.ts';
import { selectProject } from './selection.ts';

type Texts = Record<string, string>;

const project = (name: string): string => `services:
  app: { image: x, environment: { SEEN: '${name} \${A:--} \${B:--}' } }
  t: { image: x, profiles: [test] }
  u: { image: x, profiles: [u] }`;
const FILES = { '.git': '', 'compose.yaml': project('main'), 'b.yaml': project('b'), 'd/c.yaml': project('sub') };
const OVERRIDE = 'compose.override.yaml';

/** The file, the variables A and B, and the services. */
const SELECTIONS: readonly [string, Texts, Texts, { cwd?: string; files?: string[] }?][] = [
  ['b - - app', { '.env': 'export COMPOSE_FILE=b.yaml' }, {}],
  ['b - - app', { '.env': 'COMPOSE_PATH_SEPARATOR=,\nX=b\nCOMPOSE_FILE="d/c.yaml,${X}.yaml"' }, {}],
  ['sub - - app', { '.env': 'COMPOSE_FILE=b.yaml' }, { COMPOSE_FILE: 'd/c.yaml' }],
  [
    'sub top dtop app,t',
    { '.env': 'A=top\nCOMPOSE_FILE=d/c.yaml', 'd/.env': 'A=d\nB=d$A\nCOMPOSE_PROFILES=test\nCOMPOSE_FILE=../b.yaml' },
    {},
  ],
  ['main d top app,u', { '.env': 'A=top\nB=top\nCOMPOSE_PROFILES=u', 'd/.env': 'A=d' }, {}, { cwd: 'd' }],
  ['main top - app', { '.env': 'A=top\nCOMPOSE_FILE=b.yaml' }, {}, { cwd: 'd' }],
  ['sub - d app', { '.env': 'A=top\nCOMPOSE_PROFILES=u', 'd/.env': 'B=d' }, {}, { files: ['d/c.yaml'] }],
  [
    'b fe - app,t',
    { '.env': 'A=dot\nB=dot', e: 'A=e', f: 'A=f$A\nCOMPOSE_FILE=b.yaml\nCOMPOSE_PROFILES=test' },
    { COMPOSE_ENV_FILES: 'e,f,' },
  ],
  ['main e - app', { '.env': 'COMPOSE_FILE=b.yaml', e: 'A=e' }, { COMPOSE_ENV_FILES: 'e' }],
  ['sub e - app', { e: 'A=e', 'd/e': 'A=de', 'd/.env': 'B=d' }, { COMPOSE_ENV_FILES: 'e', COMPOSE_FILE: 'd/c.yaml' }],
  ['main dot - app', { '.env': 'COMPOSE_ENV_FILES=e\nA=dot', e: 'A=e' }, {}],
  ['main - - app', { '.env': 'A=dot\nCOMPOSE_FILE=b.yaml' }, { COMPOSE_DISABLE_ENV_FILE: '1' }],
  ['b dot - app', { '.env': 'A=dot\nCOMPOSE_FILE=b.yaml' }, { COMPOSE_DISABLE_ENV_FILE: 'false' }],
  ['main e - app', { e: 'A=e' }, { COMPOSE_DISABLE_ENV_FILE: 'true', COMPOSE_ENV_FILES: 'e' }],
  ['main - - app,t,u', {}, { COMPOSE_PROFILES: 'test , u' }],
  ['main - - app,t,u', {}, { COMPOSE_PROFILES: '*' }],
  ['main - - app', { '.env': 'COMPOSE_PROFILES=u' }, { COMPOSE_PROFILES: '' }],
  [
    'main - - app,t',
    { [OVERRIDE]: 'services: { t: { profiles: [o] }, u: { profiles: [] } }' },
    { COMPOSE_PROFILES: 'test' },
  ],
  ['main - - app,t', { [OVERRIDE]: 'services: { t: { profiles: !reset [] } }' }, {}],
  ['main - - app,v', { [OVERRIDE]: 'services: { v: { image: x, profiles: ["${NO:-}"] } }' }, {}],
  ['sub d - app', { 'compose.yaml': 'include: [d/c.yaml]', 'd/.env': 'A=d\nCOMPOSE_PROFILES=u' }, {}],
];

for (const [expected, texts, env, { cwd = '', files = undefined } = {}] of SELECTIONS) {
  test(`Compose selects "${expected}" with ${JSON.stringify({ ...texts, ...env })}`, (context) => {
    const top = directoryWith(context, { ...FILES, ...texts });
    const { services } = readProject(selectProject(`${top}/${cwd}`.replace(/\/$/, ''), env, files)!);
    expect(`${services[0]!.environment().get('SEEN')!.text} ${services.map(({ name }) => name)}`).toBe(expected);
  });
}

const DATABASES = `services:
  scratch: { image: redis, ports: ['1:6379'], profiles: [test], networks: { default: { aliases: [db] } } }
  restored: { image: redis, ports: ['2:6379'], profiles: [restore], networks: { default: { aliases: [db] } } }
`;
const app = (name: string, fields = ''): string =>
  `  ${name}: { build: ., environment: { STORE: 'redis://db', ROLE: ${name} }, ${fields} }\n`;

function init(context: TestContext, services: string, env: Texts, dotenv = '') {
  const cwd = directoryWith(context, { 'compose.yaml': DATABASES + services, '.env': dotenv });
  return fromCompose({ command: 'node work.js', cwd }, {}, env);
}

test.for([
  ['test', app('app'), 'app', 1],
  ['restore', app('app'), 'app', 2],
  ['test', app('one', 'profiles: [test]') + app('two', 'profiles: [restore]'), 'one', 1],
  ['', app('app', 'profiles: [restore]'), 'app', 2],
] as const)(
  'the profile "%s" selects the service and its database',
  async ([profiles, services, ROLE, port], context) => {
    const env = { COMPOSE_PROFILES: profiles, COMPOSE_BAKE: 'true' };
    expect((await init(context, services, env))!.options).toMatchObject({
      env: { ROLE },
      dependencies: { STORE: `redis://127.0.0.1:${port}` },
    });
  },
);

test.for([
  [/is in an inactive profile\. Add \w+ to COMPOSE_PROFILES/, {}],
  [/scratch and restored share that name/, { COMPOSE_PROFILES: '*' }],
  [/does not know COMPOSE_OVERLAYS.*--ignore-compose/, { COMPOSE_OVERLAYS: 'test' }],
  [/COMPOSE_ENV_FILES names "none", which is not a file/, { COMPOSE_ENV_FILES: 'none' }],
  [/COMPOSE_FILE names "", which is not a file/, { COMPOSE_FILE: 'compose.yaml:' }],
  [/COMPOSE_FILE does not name a local file/, { COMPOSE_FILE: 'oci://registry.invalid/app' }],
  [/COMPOSE_DISABLE_ENV_FILE: expected true or false/, { COMPOSE_DISABLE_ENV_FILE: 'yes' }],
  [/COMPOSE_DISABLE_ENV_FILE is set in an env file/, {}, 'COMPOSE_DISABLE_ENV_FILE=1'],
  [/fits job, which is in an inactive profile/, {}, '', app('job', 'profiles: [jobs], command: node work.js')],
] as [RegExp, Texts, string?, string?][])(
  '--init does not guess: %s',
  async ([message, env, dotenv, more = ''], context) => {
    await expect(init(context, app('app') + more, env, dotenv)).rejects.toThrow(message);
  },
);
