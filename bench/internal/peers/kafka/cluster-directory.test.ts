import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { configOf, createNodes, dataOf, deleteNodes, logOf, ownNodes, pidFileOf, pidOf } from './cluster-directory.ts';
import { CLUSTER_ID } from './node.ts';

const tempDir = mkdtempSync(join(tmpdir(), 'mqlab-kafka-directory-'));
afterAll(() => rmSync(tempDir, { recursive: true }));
const NODES = new Map([1, 2].map((id) => [id, { 'node.id': String(id) }]));

test("deleteNodes() deletes the Kafka config files and data directories that mqlab created, and keeps the user's", () => {
  const dir = join(tempDir, 'shared');
  mkdirSync(dataOf(dir, 7), { recursive: true });
  writeFileSync(configOf(dir, 7), 'node.id=7\n');
  createNodes(dir, NODES);
  mkdirSync(dataOf(dir, 1));
  expect(ownNodes(dir)).toEqual([1, 2]);
  deleteNodes(dir);
  expect(readdirSync(dir).sort()).toEqual(['data-7', 'node-7.properties']);
});

test('deleteNodes() removes the cluster directory only if createNodes() created it', () => {
  const [created, given] = [join(tempDir, 'created'), join(tempDir, 'given')];
  mkdirSync(given);
  for (const dir of [created, given]) {
    createNodes(dir, NODES);
    deleteNodes(dir);
  }
  expect([existsSync(created), existsSync(given)]).toEqual([false, true]);
});

test('createNodes() throws and writes nothing if one of its files already exists', () => {
  const dir = join(tempDir, 'taken');
  mkdirSync(dir);
  writeFileSync(logOf(dir, 2), 'mine');
  expect(() => createNodes(dir, NODES)).toThrow(`${logOf(dir, 2)} already exists`);
  expect(readdirSync(dir)).toEqual(['node-2.log']);
});

test('ownNodes() recognizes a Kafka data directory from an earlier mqlab release by the cluster id in meta.properties', () => {
  const dir = join(tempDir, 'earlier');
  mkdirSync(dataOf(dir, 1), { recursive: true });
  writeFileSync(configOf(dir, 1), 'node.id=1\n');
  writeFileSync(join(dataOf(dir, 1), 'meta.properties'), `cluster.id=${CLUSTER_ID}\n`);
  expect(ownNodes(dir)).toEqual([1]);
});

test('a node whose process ps cannot show does not count as stopped', () => {
  const dir = join(tempDir, 'running');
  createNodes(dir, NODES);
  writeFileSync(pidFileOf(dir, 1), String(process.pid));
  vi.stubEnv('PATH', dir);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => pidOf(dir, 1)).toThrow('Cannot tell whether node 1 is running');
  expect(pidOf(dir, 2)).toBeNull();
});
