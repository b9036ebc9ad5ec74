import { expect, test } from 'vitest';
import { changedVoters, NOT_LEADER } from './raft-voters.ts';
import { type Dynamic, RaftModel } from './test/raft-model.ts';

/**
 * Random histories of the core. A failure prints its seed. MQLAB_RAFT_SEED=n sets the seed, and MQLAB_RAFT_HISTORIES=n
 * the number of histories.
 */
const HISTORIES = Number(process.env.MQLAB_RAFT_HISTORIES ?? 1500);
const ONLY = process.env.MQLAB_RAFT_SEED;
const STEPS = 700;
const DYNAMIC_HISTORIES = Math.ceil(HISTORIES / 5);
const DYNAMIC_STEPS = 2000;
const SETTLED_STEPS = 400;

function staticModel(seed: number): RaftModel {
  return new RaftModel(seed, [3, 5, 3, 2, 4][seed % 5]!, seed % 7 === 0 ? 1 : 0);
}

function dynamicModel(seed: number, more: Partial<Dynamic> = {}): RaftModel {
  const voters = [1, 3, 2, 3, 4][seed % 5]!;
  return new RaftModel(seed, voters, 5 - voters, { lostDisks: seed % 4 === 0 ? 0.002 : 0, ...more });
}

function runHistory(seed: number, model: RaftModel, steps: number): RaftModel {
  const disorder = [0.1, 0.5, 1][seed % 3]!;
  const crashes = [0.002, 0.01, 0.03][(seed >>> 2) % 3]!;
  const style = {
    disorder,
    crashes,
    flushes: [0.15, 0.04][(seed >>> 4) % 2]!,
    appends: [0.3, 0.05][(seed >>> 5) % 2]!,
  };
  for (let step = 0; step < steps; step++) model.step(style);
  if (!model.canRecover) return model;
  const before = model.committed.length;
  const leads = () => model.nodes.find(({ raft }) => raft.isLeader);
  for (let step = 0; step < SETTLED_STEPS && !(leads() !== undefined && model.committed.length > before); step++) {
    model.settle();
    for (const node of model.nodes) if (node.raft.isLeader) model.append(node);
  }
  if (leads() === undefined) throw new Error('nothing fails any more, and nobody leads');
  if (model.committed.length <= before) throw new Error('nothing fails any more, and nothing is committed');
  return model;
}

function runHistories(count: number, modelOf: (seed: number) => RaftModel, steps: number) {
  const totals = { leaders: 0, committed: 0, voterChanges: 0 };
  const from = Number(ONLY ?? 1);
  for (let seed = from; seed < from + (ONLY === undefined ? count : 1); seed++) {
    try {
      const { leaderCount, committed } = runHistory(seed, modelOf(seed), steps);
      totals.leaders += leaderCount;
      totals.committed += committed.length;
      totals.voterChanges += committed.filter(({ voters }, offset) => offset > 0 && voters !== undefined).length;
    } catch (error) {
      const command = `MQLAB_RAFT_SEED=${seed} npm test -- core/quorum/raft-model.slow.test.ts`;
      throw new Error(`seed ${seed}: ${String(error)}\n${command}`, { cause: error });
    }
  }
  return totals;
}

test('in any order of events, each epoch has one leader and committed records are never lost', {
  timeout: 300_000,
}, () => {
  const { leaders, committed } = runHistories(HISTORIES, staticModel, STEPS);
  if (ONLY !== undefined) return;
  expect(leaders).toBeGreaterThan(HISTORIES * 2);
  expect(committed).toBeGreaterThan(HISTORIES * 4);
});

test('the same holds while voters are added and removed, under crashes, partitions and lost disks', {
  timeout: 300_000,
}, () => {
  const totals = runHistories(DYNAMIC_HISTORIES, dynamicModel, DYNAMIC_STEPS);
  if (ONLY !== undefined) return;
  expect(totals.leaders).toBeGreaterThan(DYNAMIC_HISTORIES * 2);
  expect(totals.voterChanges).toBeGreaterThan(DYNAMIC_HISTORIES * 2);
});

test.runIf(ONLY === undefined)(
  'mutation: a leader that lets two voter changes overlap breaks these invariants',
  {
    timeout: 300_000,
  },
  () => {
    const decide: Dynamic['decide'] = (raft, change) =>
      raft.role.kind === 'leader' && raft.isLeader && raft.isVoter
        ? changedVoters(raft, raft.role, change)
        : NOT_LEADER;
    const run = () => runHistories(DYNAMIC_HISTORIES, (seed) => dynamicModel(seed, { decide }), DYNAMIC_STEPS);
    expect(run).toThrow(/one leader an epoch|committed at/);
  },
);
