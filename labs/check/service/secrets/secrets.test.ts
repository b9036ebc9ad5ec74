// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are references to variables.

import { execFileSync } from 'node:child_process';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { extractSecrets } from './extract.ts';
import { resolveSecrets } from './resolve.ts';

/** Each secret of these tests starts with `Hun` and ends with `77x`. */
function roundTrip(given: ServiceCheck): { resolved: ServiceCheck; env: Record<string, string> } {
  const { options, variables } = extractSecrets(given, {});
  expect(JSON.stringify(options)).not.toMatch(/Hun|77x/);
  const env = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  expect(extractSecrets(options, env)).toEqual({ options, variables: [] });
  const { secrets, ...resolved } = resolveSecrets(options, env);
  return { resolved, env };
}

test.each([
  'postgres://app:Hun%40$&77x@localhost/shop?application_name=a@b',
  'redis://:Hun77x@localhost',
  'mongodb://app:Hun77x@a:1,b:2/shop',
  'jdbc:postgresql://localhost/shop?user=app&password=Hun,;%2677x&ssl=false',
  'jdbc:sqlserver://localhost;user=app;password={Hun;}}77x};encrypt=false',
  'jdbc:oracle:thin:app/Hun77x@//localhost:1521/shop',
  'app/Hun77x@localhost:1521/shop',
  'app:Hun@/77x@tcp(localhost:3306)/shop',
  "host=localhost password='Hun \\' 77x' user=app",
  'host=localhost password = Hun&,77x user=app',
  'Server=localhost;Uid=app; Pwd=Hun &77x;Database=shop',
  'localhost:6379,password=Hun;77x,ssl=false',
  'http://localhost/v1?api_key=Hun77x&a=b',
  'postgres://app:Hun77x@{DB.host}:{DB.port}/shop',
  'PlainLoginModule required username="app" password="Hun 77x";',
  '-Xmx1g -Ddb.password=Hun,77x -ea',
  '{"db":{"password":"Hun77x"}}',
])('exactly the secret of %s becomes a variable', (DB) => {
  for (const given of [
    { dependencies: { DB } },
    { readers: { DB } },
    { env: { DB } },
    { command: ['a', `--db=${DB}`] },
  ]) {
    const { resolved, env } = roundTrip(given);
    expect(resolved).toEqual(given);
    expect(Object.values(env)).toEqual([/Hun.*77x/.exec(DB)![0]]);
  }
});

test.each<ServiceCheck>([
  { env: { PGPASSWORD: 'Hun 77x', STRIPE_KEY: 'Hun_live_1234577x', 'db.pass': 'Hun1' } },
  { headers: { Authorization: 'Bearer Hun77x', 'X-Api-Key': 'Hun2', cookie: 'a=Hun3' } },
  { command: ['a', '--password', 'Hun 77x', '-token', 'Hun2', '-Ddb.password=Hun; 77x'] },
  { command: ['mysql', '-pHun 77x'] },
  { command: ['a', 'Hun@77x'], dependencies: { DB: 'redis://:Hun%4077x@localhost' } },
  { services: { a: { command: 'a', env: { TOKEN: 'Hun1' } }, b: { command: 'b', env: { TOKEN: 'Hun2' } } } },
  { seed: "psql <<'END'\ncreate user a password 'Hun77x'\nEND" },
])('the secrets of %j are replaced and restored', (given) => expect(roundTrip(given).resolved).toEqual(given));

test
  .runIf(platformHas('posix-shell'))
  .each([
    'PGPASSWORD=Hun,77x psql',
    "PGPASSWORD='Hun $ 77x' psql",
    "PGPASSWORD='Hun'\\''77x' psql",
    'psql "postgres://app:Hun\\$77x@localhost/shop" -c "select 1"',
    "psql 'host=localhost password=Hun$77x' -c 'select 1'",
    "psql 'password=Hun77x host=localhost'",
    'mysql -uapp -pHun77x shop',
    "mysql -uapp -p'Hun 77x' shop",
    'redis-cli -a Hun77x flushall',
    "curl -u 'app:Hun77x' -H 'Authorization: Bearer Hun.77x' -H \"X-Api-Key: Hun-77x\" localhost",
    'curl -d "{\\"password\\":\\"Hun77x\\"}" --token Hun\\ 77x',
  ])('the shell passes the same arguments after the secrets of %s are replaced', (line) => {
  const seed = `printf '<%s>' ${line}`;
  const { resolved, env } = roundTrip({ seed });
  const run = (command: string): string => execFileSync('/bin/sh', ['-c', command], { env, encoding: 'utf8' });
  expect(run(resolved.seed as string)).toBe(run(seed));
  for (const value of Object.values(env)) expect(value).toMatch(/^Hun.{0,3}77x$/);
});

test('references, placeholders and ordinary settings are not secrets', () => {
  const options = {
    command: ['a', '--no-password', 'shop', '--token', '--verbose'],
    env: { TOKEN_URL: '{http}/token', ROUTING_KEY: 'orders', USE_TOKEN: 'true', PASSWORD: '', SECRET: '${OTHER}' },
    headers: { 'idempotency-token': '{uuid}' },
    seed: 'PGPASSWORD="$pw" psql --no-password shop; PGPASSWORD= psql; a --token $(cat token) "redis://:${PW}@a"',
    send: `curl -d '{"token":"{id}"}' localhost:{port}/?token={id}`,
  };
  expect(extractSecrets(options, {})).toEqual({ options, variables: [] });
  expect(resolveSecrets(options, { OTHER: 'a', PW: 'b' })).toEqual(options);
});

test.each([
  [{}, 'DB_PASSWORD'],
  [{ PGPASSWORD: 'postgres', USER: 'postgres' }, 'PGPASSWORD'],
  [{ DB_PASSWORD: 'other' }, 'DB_PASSWORD_2'],
])('in the environment %j, the variable is %s', (env, name) => {
  const { options } = extractSecrets({ dependencies: { DB: 'postgres://postgres:postgres@a/postgres' } }, env);
  expect(options).toEqual({ dependencies: { DB: `postgres://postgres:\${${name}}@a/postgres` }, secrets: [name] });
});

test.each(['a@/#%z', 'a%40%2F%23%25z'])('the password %s is encoded once in a URL', (PW) => {
  const { dependencies } = resolveSecrets({ secrets: ['PW'], dependencies: { DB: 'redis://:${PW}@a' } }, { PW });
  expect(dependencies).toEqual({ DB: 'redis://:a%40%2F%23%25z@a' });
});

test('an error names each variable that is used and not set, or not declared', () => {
  expect(() => resolveSecrets({ secrets: ['A', 'B', 'C'], env: { X: '${A}' }, seed: 'a "${B}"' }, {})).toThrow(
    /^.* A is not set\. env\.X .*\n.* B is not set\. seed .*$/,
  );
  expect(() => resolveSecrets({ dependencies: { DB: '${URL}' } }, {})).toThrow('add "secrets: [URL]"');
});

test.each([
  String.raw`C:\shop\services\billing-fixed.js`,
  String.raw`.venv\Scripts\python.exe`,
  String.raw`target\billing-1.0-SNAPSHOT.jar`,
  String.raw`target\classes;C:\shop\lib\*`,
  String.raw`..\shared\config`,
])('the Windows path %s is not a secret', (path) => {
  expect(extractSecrets({ command: ['run', path], env: { DIR: path } }, {}).variables).toEqual([]);
});

test.each([String.raw`x7Gq\9fKz2LmP`, String.raw`C:\q8Zr4TmW1xKv9BnY`])(
  '%s is a secret despite its backslash',
  (word) => {
    expect(extractSecrets({ command: ['run', word] }, {}).variables).toHaveLength(1);
  },
);
