import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  loadWorkload,
  loadWorkloads,
  parseCompareWorkload,
  productionWorkloads,
  shortened,
  workloadNames,
} from './workload.ts';

const base = loadWorkload('records-1k');

test('every built-in workload is valid and named like its file', () => {
  expect(workloadNames()).toContain('steady-10k');
  for (const name of workloadNames()) expect(loadWorkload(name).name).toBe(name);
});

test('an invalid workload property is rejected with its name and the allowed values', () => {
  const refused = (change: Readonly<Record<string, unknown>>): string => {
    try {
      parseCompareWorkload({ ...base, ...change }, 'x');
    } catch (error) {
      expect((error as Error).name).toBe('WorkloadError');
      return (error as Error).message;
    }
    return 'taken';
  };
  expect(refused({})).toBe('taken');
  expect(refused({ acks: '2' })).toBe('x: acks "2"; allowed: "0", "1", "all"');
  expect(refused({ keys: 'mine' })).toBe('x: keys "mine"; allowed: "none", "round-robin", "random"');
  expect(refused({ recordsPerSecond: 0 })).toMatch(/^x: recordsPerSecond 0; allowed: .*or "max"$/);
  expect(refused({ loadPercents: [50, 101] })).toMatch(/^x: loadPercents \[50,101\]; allowed: a list/);
  expect(refused({ replicationFactor: 3 })).toBe(
    'x: replicationFactor 3; allowed: 1, or more in a workload with "client": "kafka-tools"',
  );
  expect(refused({ flushBeforeAck: 'yes' })).toBe('x: flushBeforeAck "yes"; allowed: true, false');
  expect(refused({ colour: 1 })).toMatch(/^x: unknown property colour; known: name, /);
  expect(refused({ topics: 10_000, partitions: 10_000 })).toBe(
    'x: topics × partitions is 100000000; allowed: at most 20000',
  );
  expect(refused({ recordsPerSecond: 100 })).toMatch(/^x: loadPercents is only allowed with/);
});

test('a missing workload property, an unknown workload name and invalid JSON each throw an error that lists what is allowed', () => {
  const { acks: _acks, ...without } = base;
  expect(() => parseCompareWorkload(without, 'x')).toThrow('x: acks is missing; allowed: "0", "1", "all"');
  expect(() => parseCompareWorkload([], 'x')).toThrow('x: a workload must be a JSON object');
  expect(() => loadWorkload('nothing')).toThrow(
    /^workload nothing: not a built-in workload, and no such file; allowed: a file, or /,
  );
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-workload-'));
  try {
    const file = join(directory, 'own.json');
    writeFileSync(file, JSON.stringify({ ...base, name: 'own' }));
    expect(loadWorkload(file).name).toBe('own');
    writeFileSync(file, '{');
    expect(() => loadWorkload(file)).toThrow(/own\.json: .*; allowed: a JSON object$/);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test('shortened() reduces the measurement time of a workload, and the result passes validation', () => {
  const short = shortened(base);
  expect(parseCompareWorkload(short, 'x')).toEqual(short);
  expect(short.measureMs).toBeLessThan(base.measureMs);
});

test('loadWorkloads() expands "production" to every production workload without duplicates, and rejects an unknown name', () => {
  const names = productionWorkloads().map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['replicated', 'tls', 'lz4', 'zstd', 'all-together']));
  expect(loadWorkloads(['flush', 'production', 'zstd']).map(({ name }) => name)).toEqual(['flush', ...names]);
  expect(() => loadWorkloads(['zsdt'])).toThrow(/allowed: a file, or .*production, .*zstd/);
});

test('a custom kafka-tools workload file is rejected for an invalid codec, client or duration, or for a duplicate name', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-workload-'));
  const load = (change: object, ...others: string[]) => {
    const file = join(directory, 'own.json');
    writeFileSync(file, `\ufeff${JSON.stringify({ ...loadWorkloads(['zstd'])[0], ...change })}\r\n`);
    return loadWorkloads([file, ...others]);
  };
  try {
    expect(load({ name: 'own', replicationFactor: 2 })).toMatchObject([{ name: 'own', compression: 'zstd' }]);
    expect(() => load({ compression: 'brotli' })).toThrow(/compression "brotli"; allowed: "none", "gzip"/);
    expect(() => load({ client: 'java' })).toThrow('client "java"; allowed: "kafka-tools"');
    expect(() => load({ client: undefined })).toThrow('client is missing; allowed: "kafka-tools"');
    expect(() => load({ recordsPerSecond: 100 })).toThrow(
      'megabytes 200; allowed: at most 30, which takes 300 seconds at recordsPerSecond 100',
    );
    expect(() => load({}, 'zstd')).toThrow('two workloads are named zstd');
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
