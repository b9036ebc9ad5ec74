// One contract for every driver. The test's own connection stands for the service.
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { packageNode } from '../../../package/test/installed.ts';
import { EXERCISES } from '../catalog.ts';
import { CHECK_MS_MAX, dependenciesOf } from '../test/submit.ts';
import { TOOLCHAINS } from '../toolchains.ts';
import { Connections, StatementError } from './connections.ts';
import { driversOf } from './drivers.ts';

/** Any exercise with a table has the libraries. */
const exercise = EXERCISES.find(({ name }) => name === 'double-charge')!;

test.for([
  ['node:sqlite', 'node'],
  ['libsql', 'node'],
  ['venv', 'python'],
  ['jdbc', 'java'],
] as const)(
  "%s respects the service's locks, holds its own, and rolls back",
  { timeout: CHECK_MS_MAX },
  async ([name, language], { skip }) => {
    const dependencies = await dependenciesOf(exercise, language);
    if (typeof dependencies !== 'string') return skip(dependencies.missing);
    const directory = mkdtempSync(join(tmpdir(), 'mqlab 数据库 '));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const installed = join(directory, TOOLCHAINS[language].installed);
    mkdirSync(dirname(installed), { recursive: true });
    symlinkSync(dependencies, installed, 'junction');
    const [program, ...args] = driversOf(directory, tmpdir()).get(name)!;
    const connections = (await Connections.start([[name === 'libsql' ? packageNode : program, ...args]], directory))!;
    onTestFinished(() => connections.close());

    for (const mode of ['delete', 'wal']) {
      const path = join(directory, `${mode}.db`);
      const service = new DatabaseSync(path);
      service.exec(`PRAGMA journal_mode = ${mode}; CREATE TABLE orders (id); BEGIN; INSERT INTO orders VALUES (1)`);
      expect(await connections.begin(path)).toBe(false);
      service.exec('COMMIT');
      for (const ending of ['COMMIT', 'SELECT 1']) {
        expect(await connections.begin(path)).toBe(true);
        expect(() => service.exec('BEGIN IMMEDIATE')).toThrow('database is locked');
        await connections.run(path, "INSERT INTO orders\nVALUES ('订单')");
        await expect(connections.run(path, 'DROP TABLE missing')).rejects.toThrow('no such table: missing');
        await connections.run(path, ending);
        await connections.end(path);
      }
      service.exec('BEGIN IMMEDIATE; COMMIT');
      expect(service.prepare('SELECT id FROM orders').all()).toEqual([{ id: 1 }, { id: '订单' }]);
      service.close();
      expect(['-wal', '-journal', '.lock'].filter((ending) => existsSync(path + ending))).toEqual([]);
    }
  },
);

test('a driver that is missing or exits is passed over, and a request to a closed one fails', async () => {
  const broken = [['mqlab-no-such-program'], [process.execPath, '-e', '']] as const;
  expect(await Connections.start(broken, tmpdir())).toBeUndefined();
  const drivers = driversOf(import.meta.dirname, tmpdir()).values();
  const connections = (await Connections.start([...broken, ...drivers], tmpdir()))!;
  await connections.close();
  await expect(connections.begin(':memory:')).rejects.toThrow(StatementError);
});
