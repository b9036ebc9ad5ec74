import { expect, test } from 'vitest';
import { finalRead, healAll } from '../application/finish-run.ts';
import { LOG_CHECKS } from '../checkers/all-checks.ts';
import { applyChecks } from '../checkers/check.ts';
import { NodeFaults } from '../faults/node-faults.ts';
import type { Fault } from '../faults/plan.ts';
import { FaultSchedule } from '../faults/schedule.ts';
import { Recorder } from '../history/history.ts';
import { historyHash } from '../history/history-text.ts';
import { openSimTarget } from './sim-target.ts';
import type { Target } from './target.ts';

async function run(seed: number): Promise<{ hash: string; violations: string[]; read: number }> {
  const target = await openSimTarget({ seed });
  try {
    const recorder = new Recorder(() => target.clock.monotonic());
    await target.run(async () => {
      const app = target.app('p1');
      const client = app.client('mqlab');
      const admin = await client.admin();
      await admin.createTopic('t', 2);
      const producer = await client.producer();
      for (let at = 0; at < 20; at++) {
        const record = { topic: 't', key: `k${at % 3}`, value: `v${at}` };
        const call = recorder.invoke('p1', { type: 'send', ...record });
        if (at === 10) await target.killBroker();
        if (at === 10) await target.startBroker();
        const result = await producer.send(record);
        if (result.outcome === 'ok') {
          recorder.ok(call, {
            type: 'send',
            ...record,
            partition: result.partition,
            ...(result.offset === undefined ? {} : { offset: result.offset }),
          });
        } else recorder[result.outcome](call, result.error);
      }
      await producer.close();
      await healAll(target, recorder);
      await finalRead(target, recorder, ['t'], { client: 'mqlab' });
    });
    const results = applyChecks(LOG_CHECKS, recorder);
    const read = recorder.operations.flatMap(({ data }) => (data.type === 'final-read' ? data.records : [])).length;
    return {
      hash: historyHash(recorder),
      violations: results.filter((r) => r.status === 'invalid').map((r) => r.checker),
      read,
    };
  } finally {
    await target.close();
  }
}

test('a broker killed during a stream loses no record, and the same seed produces the same history', async () => {
  const once = await run(5);
  expect(once).toMatchObject({ violations: [], read: 20 });
  expect((await run(5)).hash).toBe(once.hash);
  expect((await run(6)).hash).not.toBe(once.hash);
});

async function withCluster(brokers: number, body: (target: Target) => Promise<void>): Promise<void> {
  const target = await openSimTarget({ seed: 3, brokers });
  try {
    await target.run(() => body(target));
  } finally {
    await target.close();
  }
}

const sleep = (target: Target, ms: number): Promise<void> =>
  new Promise((resolve) => target.clock.setTimer(ms, resolve));

test('simulated nodes can be stopped, started, paused and powered off, and the node id is required', async () => {
  await withCluster(3, async (target) => {
    expect(target.nodes.map(({ id, isBroker, isController }) => [id, isBroker, isController])).toEqual([
      [1, true, true],
      [2, true, true],
      [3, true, true],
    ]);
    expect(target.bootstrap).toBe('broker-1:9092,broker-2:9092,broker-3:9092');
    await expect(target.killBroker()).rejects.toThrow('which node? nodes: 1, 2, 3');
    await expect(target.killBroker(4)).rejects.toThrow('no node 4; nodes: 1, 2, 3');
    await target.killBroker(2);
    await target.powerCutBroker([1, 3]);
    expect(await target.controller()).toBe(null);
    await Promise.all([1, 2, 3].map((id) => target.startBroker(id)));
    expect(await target.controller()).not.toBe(null);
    await target.stopBroker(1);
    await target.startBroker(1);
    target.pauseBroker(1);
    await target.heal();
    expect(await target.controller()).not.toBe(null);
  });
});

test('produce fails on a simulated broker with a full disk, and succeeds again after heal()', async () => {
  const target = await openSimTarget({ seed: 3 });
  try {
    await target.run(async () => {
      const client = target.app('p1').client('mqlab');
      const admin = await client.admin();
      await admin.createTopic('t', 1);
      const producer = await client.producer();
      expect((await producer.send({ topic: 't', key: 'k', value: 'a' })).outcome).toBe('ok');
      target.fillDisk(1);
      expect((await producer.send({ topic: 't', key: 'k', value: 'b' })).outcome).not.toBe('ok');
      await target.heal();
      const again = await target.app('p2').client('mqlab').producer();
      expect((await again.send({ topic: 't', key: 'k', value: 'c' })).outcome).toBe('ok');
    });
  } finally {
    await target.close();
  }
});

test('FaultSchedule injects each fault into its node, records it in the history, and skips killing a node that is already down', async () => {
  await withCluster(3, async (target) => {
    const recorder = new Recorder(() => target.clock.monotonic());
    const faults: Fault[] = [
      { kind: 'kill-broker', node: 2, at: { ms: 10 }, durationMs: 50 },
      // The node is already down, so the fault is not recorded.
      { kind: 'kill-broker', node: 2, at: { ms: 20 }, durationMs: 50 },
      { kind: 'cut-nodes', node: 1, peer: 3, at: { ms: 30 }, durationMs: 20 },
      { kind: 'clock-skew', node: 3, skewMs: -5000, at: { ms: 40 }, durationMs: 20 },
      { kind: 'slow-link', node: 1, at: { ms: 50 }, durationMs: 20, latencyMs: 80 },
      { kind: 'power-cut', node: 'all', at: { ms: 3000 }, durationMs: 30 },
    ];
    const schedule = new FaultSchedule(faults, target, recorder);
    await sleep(target, 6000);
    await schedule.stop();
    expect(recorder.operations.map(({ data }) => data)).toEqual([
      { type: 'fault', kind: 'kill-broker', detail: 'node 2', inFlight: false },
      { type: 'fault', kind: 'cut-nodes', detail: 'node 1 from node 3', inFlight: false },
      { type: 'fault', kind: 'clock-skew', detail: 'node 3', inFlight: false },
      { type: 'fault', kind: 'slow-link', detail: 'node 1 to nodes 2, 3', inFlight: false },
      { type: 'fault', kind: 'power-cut', detail: 'nodes 1, 2, 3', role: 'all', inFlight: false },
    ]);
    await target.heal();
    expect(await target.controller()).not.toBe(null);
  });
});

test('a fault aimed at "leader", "follower" or "controller" resolves to the node that currently has that role', async () => {
  await withCluster(3, async (target) => {
    const stubTarget = {
      ...target,
      nodes: target.nodes,
      controller: async () => 3,
      partitionOf: async () => ({ leader: 2, leaderEpoch: 0, replicas: [1, 2, 3], inSyncReplicas: [2, 3] }),
    };
    const faults = new NodeFaults(stubTarget as unknown as Target, { topic: 't', partition: 0 });
    const at = { ms: 0 };
    expect(await faults.resolve({ kind: 'kill-broker', node: 'leader', at })).toEqual({ nodes: [2], peers: [] });
    expect(await faults.resolve({ kind: 'kill-broker', node: 'follower', at })).toEqual({ nodes: [3], peers: [] });
    expect(await faults.resolve({ kind: 'kill-broker', node: 'controller', at })).toEqual({ nodes: [3], peers: [] });
    const cut = await faults.resolve({ kind: 'cut-nodes', node: 'leader', peer: 'follower', at });
    expect(cut).toEqual({ nodes: [2], peers: [3] });
    expect(await faults.resolve({ kind: 'cut-nodes', node: 'leader', at })).toEqual({ nodes: [2], peers: [1, 3] });
    expect(await faults.resolve({ kind: 'kill-broker', node: 9, at })).toBe(null);
    const unknown = new NodeFaults(stubTarget as unknown as Target, undefined);
    await expect(unknown.resolve({ kind: 'kill-broker', node: 'leader', at })).rejects.toThrow('names no partition');
  });
});

test('a simulated cluster gives the same event hash for the same seed, with or without invariant checking', async () => {
  const run = async (seed: number, isWatched: boolean): Promise<string> => {
    const target = await openSimTarget({ seed, brokers: 3, ...(isWatched ? { onInvariant: () => {} } : {}) });
    try {
      await target.run(async () => {
        const admin = await target.app('p1').client('mqlab').admin();
        await admin.createTopic('t', 1);
        await target.killBroker(2);
        await target.startBroker(2);
      });
      return (target as unknown as { world: { hash(): string } }).world.hash();
    } finally {
      await target.close();
    }
  };
  const once = await run(1, false);
  expect(await run(1, true)).toBe(once);
  expect(await run(2, false)).not.toBe(once);
});
