// The test's own connection stands for the service, and the rig's time is virtual.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import type { Scene } from '../../../check/service/faults/plugin.ts';
import { InconclusiveError } from '../catalog.ts';
import { Database, withDatabases } from './database.ts';
import { killInWrite } from './stall.ts';
import { DATABASE_WORDS } from './words.ts';

const WORDS = DATABASE_WORDS.en;

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-stall-'));
  const file = join(directory, 'shop.db');
  const service = new DatabaseSync(file);
  onTestFinished(() => {
    service.close();
    rmSync(directory, { recursive: true, force: true });
  });
  service.exec('CREATE TABLE orders (id)');
  let nowMs = 0;
  const wait = async (ms = 250): Promise<void> => void (nowMs += ms);
  const rig = { settings: { env: { DATABASE_FILE: file } }, running: [{}], now: () => nowMs, tick: wait, wait };
  const skips: string[] = [];
  const scene = { rig, profile: { stuckMs: 1000 }, skip: (reason: string) => skips.push(reason) } as unknown as Scene;
  const use = <T>(work: (database: Database) => Promise<T>): Promise<T> =>
    withDatabases([file], directory, async () => work((await Database.of(scene))!));
  const objects = (): unknown[] =>
    service
      .prepare('SELECT name FROM sqlite_master')
      .all()
      .map(({ name }) => name);
  return { service, scene, skips, use, objects };
}

test.for([
  { service: 'holds the write lock', state: 'working', result: 'killed', kills: [true], skipped: [] },
  { service: 'finishes the order', state: 'finished', result: 'finished', kills: [], skipped: [] },
  {
    service: 'is overdue without a lock',
    state: 'overdue',
    result: 'skipped',
    kills: [false],
    skipped: [WORDS.notSeen],
  },
] as const)('if the service $service, the result is $result, and no trigger is left', async (expected) => {
  const { service, scene, skips, use, objects } = setUp();
  const kills: boolean[] = [];
  const result = await use((database) =>
    killInWrite(scene, database, {
      row: 2,
      start() {
        expect(objects()).toContain('mqlab_rows_INSERT_0');
        if (expected.state === 'working') service.exec('BEGIN; INSERT INTO orders VALUES (1)');
        return () => expected.state;
      },
      kill(_, isInWrite) {
        kills.push(isInWrite);
        if (service.isTransaction) service.exec('ROLLBACK');
      },
    }),
  );
  expect([result, kills, skips, objects()]).toEqual([expected.result, expected.kills, expected.skipped, ['orders']]);
});

test('a fault that cannot begin is skipped with the reason, and changes nothing', async () => {
  const { service, scene, skips, use, objects } = setUp();
  expect(await Database.of(scene)).toBeUndefined();
  await use(async (database) => {
    expect(await database.inject(() => ['CREATE TABLE half (id)', 'DROP TABLE missing'])).toBe(false);
    service.exec('BEGIN IMMEDIATE');
    expect(await database.lock()).toBe(false);
  });
  expect(skips).toEqual([WORDS.noDriver, WORDS.notBegun('no such table: missing'), WORDS.staysLocked]);
  expect(objects()).toEqual(['orders']);
});

test('a fault that cannot be ended makes the grade inconclusive', async () => {
  const { service, use } = setUp();
  service.exec('BEGIN IMMEDIATE');
  await expect(use((database) => database.heal(['DROP TABLE orders'], () => {}))).rejects.toThrow(InconclusiveError);
});
