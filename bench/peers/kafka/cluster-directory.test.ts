import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { configOf, createNodes, dataOf, deleteNodes, logOf, ownNodes } from './cluster-directory.ts';
import { CLUSTER_ID } from './node.ts';

const top = mkdtempSync(join(tmpdir(), 'mqlab-kafka-directory-'));
afterAll(() => rmSync(top, { recursive: true }));
const NODES = new Map([1, 2].map((id) => [id, { 'node.id': String(id) }]));

test("deletes the nodes' files and keeps the user's", () => {
  const dir = join(top, 'shared');
  mkdirSync(dataOf(dir, 7), { recursive: true });
  writeFileSync(configOf(dir, 7), 'node.id=7\n');
  createNodes(dir, NODES);
  mkdirSync(dataOf(dir, 1));
  expect(ownNodes(dir)).toEqual([1, 2]);
  deleteNodes(dir);
  expect(readdirSync(dir).sort()).toEqual(['data-7', 'node-7.properties']);
});

test('deletes the directory only if it created it', () => {
  const [created, given] = [join(top, 'created'), join(top, 'given')];
  mkdirSync(given);
  for (const dir of [created, given]) {
    createNodes(dir, NODES);
    deleteNodes(dir);
  }
  expect([existsSync(created), existsSync(given)]).toEqual([false, true]);
});

test('writes nothing if a file is in the way', () => {
  const dir = join(top, 'taken');
  mkdirSync(dir);
  writeFileSync(logOf(dir, 2), 'mine');
  expect(() => createNodes(dir, NODES)).toThrow(`${logOf(dir, 2)} already exists`);
  expect(readdirSync(dir)).toEqual(['node-2.log']);
});

test('recognizes the nodes of earlier releases by their cluster id', () => {
  const dir = join(top, 'earlier');
  mkdirSync(dataOf(dir, 1), { recursive: true });
  writeFileSync(configOf(dir, 1), 'node.id=1\n');
  writeFileSync(join(dataOf(dir, 1), 'meta.properties'), `cluster.id=${CLUSTER_ID}\n`);
  expect(ownNodes(dir)).toEqual([1]);
});
