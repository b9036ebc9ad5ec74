// However a command ends after it has started the service, its last line says what happened to the data.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test, vi } from 'vitest';
import { BARE_ENV, directoryWith, SERVICE } from '../check/service/test/checks.ts';

const MIGRATION = `new (require('node:sqlite').DatabaseSync)('shop.db', { timeout: 60000 }).exec('delete from payments');
require('node:fs').writeFileSync('migrated', '');`;
const [EXITS, WAITS] = [
  ['-e', 'process.exit(1)'],
  ['-e', 'setInterval(() => console.log("starting"), 1000)'],
];

test.for<[string, number, string[], string[]]>([
  ['--init', 0, ['--init'], [SERVICE]],
  ['--init with a start that fails', 2, ['--init'], EXITS],
  ['--init with a --capture command that fails', 2, ['--init', '--capture', 'exit 1'], [SERVICE]],
  ['a check that cannot find its topic', 2, [], EXITS],
  ['a check whose options are rejected after it has found its topic', 2, ['--jobs', '2'], [SERVICE]],
  ['--init after Ctrl-C', 130, ['--init'], WAITS],
])('%s ends with the rows that the start has deleted', async ([, code, flags, program], context) => {
  const cwd = directoryWith(context, { 'migrate.cjs': MIGRATION });
  const database = new DatabaseSync(join(cwd, 'shop.db'));
  database.exec("create table payments (id text primary key); insert into payments values ('p1'), ('p2')");
  database.close();
  const words = ['check', ...flags, '--sqlite', 'shop.db', '--', process.execPath, '-r', './migrate.cjs', ...program];
  const ended = Promise.withResolvers<unknown[]>();
  const child = execFile(
    process.execPath,
    [join(import.meta.dirname, 'main.ts'), ...words],
    { cwd, env: BARE_ENV },
    (error, stdout, stderr) => ended.resolve(error ? [error.code, stderr] : [0, stdout]),
  );
  if (program === WAITS) {
    await vi.waitUntil(() => existsSync(join(cwd, 'migrated')), context.task.timeout);
    child.kill('SIGINT');
  }
  expect(await ended.promise).toEqual([
    code,
    expect.stringMatching(/\nData:? +The check deleted 2 existing rows.*\n$/),
  ]);
});
