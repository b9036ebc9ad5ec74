import { SimRandom } from '../../ports/sim/random.ts';
import type { QuorumSettings } from '../quorum-settings.ts';
import { DEFAULT_QUORUM_SETTINGS } from '../quorum-settings.ts';
import { Raft } from '../raft.ts';
import type { Effect, ElectionState, PeerRequest, PeerResponse, RaftEvent } from '../raft-events.ts';
import { decideVoterChange, type VoterChange } from '../raft-voters.ts';
import { dynamicVoter, VoterSet } from '../voters.ts';
import { type Entry, keysOf, ModelLog, voterSetOf } from './model-log.ts';

/**
 * A model of bare Raft cores, without files or promises. Each step is drawn at random: deliver any pending message,
 * tick, flush, or crash and lose unflushed data. A dynamic quorum also changes voters, is partitioned and loses disks.
 * Thousands of short histories find rare orderings, and the simulation
 * of whole nodes finds the rest.
 */
export { ModelLog };

/** The probabilities that shape a history, each from 0 to 1. */
interface Style {
  /** Messages are taken in any order, and some get lost. */
  readonly disorder: number;
  readonly crashes: number;
  readonly flushes: number;
  readonly appends: number;
}

/** A quorum whose voters change. Its observers are controllers too. */
export interface Dynamic {
  /** The probability that a disk is lost in a step. */
  readonly lostDisks: number;
  readonly decide?: typeof decideVoterChange;
}

interface ModelNode {
  readonly id: number;
  directoryId: string;
  log: ModelLog;
  election: ElectionState;
  raft: Raft;
  nowMs: number;
  /** The incarnation. Messages to an earlier one are lost. */
  life: number;
  highWatermark: number;
  tokens: Map<number, { readonly from: number; readonly to: number; readonly id: number; readonly life: number }>;
  lastToken: number;
}

type Message =
  | {
      readonly kind: 'request';
      readonly from: number;
      readonly to: number;
      readonly id: number;
      readonly life: number;
      readonly request: PeerRequest;
    }
  | {
      readonly kind: 'response';
      readonly from: number;
      readonly to: number;
      readonly id: number;
      readonly life: number;
      readonly response: PeerResponse;
    };

const SETTINGS: QuorumSettings = {
  ...DEFAULT_QUORUM_SETTINGS,
  electionTimeoutMs: 100,
  fetchTimeoutMs: 200,
  electionBackoffMaxMs: 50,
};
const MESSAGES_MAX = 60;
const CHANGES = 0.06;
const PARTITIONS = 0.006;

export class RaftModel {
  readonly nodes: ModelNode[];
  readonly committed: Entry[] = [];
  /** The epoch in which each offset was first known to be committed. */
  private readonly commitEpochs: number[] = [];
  private readonly random: SimRandom;
  private readonly voters: VoterSet;
  private messages: Message[] = [];
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();
  private lastEntryId = 0;
  private readonly dynamic: Dynamic | null;
  /** One side of the network partition. */
  private cutOff = new Set<number>();
  private readonly ids: readonly number[];

  constructor(seed: number, voters: number, observers = 0, dynamic: Dynamic | null = null) {
    this.dynamic = dynamic;
    this.random = new SimRandom(seed, 'model');
    const ids = Array.from({ length: voters }, (_, index) => index + 1);
    this.voters = new VoterSet(dynamic ? [] : ids.map((nodeId) => ({ nodeId, address: null })));
    this.ids = [...ids, ...Array.from({ length: observers }, (_, index) => 101 + index)];
    this.nodes = this.ids.map((id) => this.newNode(id, dynamic && ids.includes(id) ? ids : null));
  }

  private newNode(id: number, initialVoters: readonly number[] | null): ModelNode {
    const log = new ModelLog();
    log.initialVoters = initialVoters && Object.fromEntries(initialVoters.map((each) => [each, `${each}.0`]));
    const election = { epoch: 0, leaderId: -1, votedId: -1 };
    const base = {
      id,
      directoryId: `${id}.0`,
      log,
      election,
      nowMs: 0,
      life: 0,
      highWatermark: -1,
      tokens: new Map(),
      lastToken: 0,
    };
    return { ...base, raft: this.newRaft(base) };
  }

  private newRaft({ id: self, directoryId, log, election, nowMs }: Omit<ModelNode, 'raft'>): Raft {
    const random = () => this.random.float();
    // The bootstrap id of a node is the negative of its id.
    const bootstrapIds = this.dynamic ? this.ids.filter((id) => id !== self).map((id) => -id) : [];
    const { voters } = this;
    const settings = SETTINGS;
    return new Raft({
      self,
      directoryId,
      voters,
      bootstrapIds,
      settings,
      log,
      random,
      election,
      highWatermark: -1,
      nowMs,
    });
  }

  get leaderCount(): number {
    return this.leaders.size;
  }

  /** Executes one random step. */
  step({ disorder, crashes, flushes, appends }: Style): void {
    const { random } = this;
    const node = this.nodes[random.integer(this.nodes.length)]!;
    if (this.dynamic !== null) this.stepDynamic(node, this.dynamic);
    const draw = random.float();
    if (draw < crashes) return this.crash(node);
    if (draw < 0.1) return random.float() < appends ? this.append(node) : this.tick(node);
    if (draw < 0.1 + flushes) return this.flush(node);
    if (this.messages.length === 0) return this.tick(node);
    const index = random.float() < disorder ? random.integer(this.messages.length) : 0;
    const [message] = this.messages.splice(index, 1);
    if (random.float() < 0.1 * disorder || this.isCut(message!)) this.lose(message!);
    else this.deliver(message!);
  }

  private isCut({ from, to }: Message): boolean {
    return this.cutOff.has(Math.abs(from)) !== this.cutOff.has(Math.abs(to));
  }

  private stepDynamic(node: ModelNode, { lostDisks, decide = decideVoterChange }: Dynamic): void {
    const { random } = this;
    if (random.float() < PARTITIONS) {
      this.cutOff = new Set(this.cutOff.size > 0 ? [] : this.ids.filter(() => random.integer(2) === 0));
    }
    if (random.float() < lostDisks) {
      node.directoryId = `${node.id}.${node.life + 1}`;
      node.log = new ModelLog();
      node.election = { epoch: 0, leaderId: -1, votedId: -1 };
      this.crash(node);
    }
    if (random.float() >= CHANGES) return;
    for (const leader of this.nodes.filter(({ raft }) => raft.role.kind === 'leader')) {
      const directoryId = leader.raft.voters.get(node.id)?.directoryId;
      const change: VoterChange =
        directoryId === undefined
          ? { kind: 'add', voter: dynamicVoter(node.id, node.directoryId, []) }
          : { kind: 'remove', nodeId: node.id, directoryId };
      const voters = decide(leader.raft, change);
      if (!(voters instanceof VoterSet)) continue;
      leader.log.entries.push({ epoch: leader.raft.epoch, id: ++this.lastEntryId, voters: keysOf(voters) });
      this.happen(leader, { kind: 'appended' });
    }
  }

  /** Whether every voter set that can still be in use has a majority of its disks. */
  get canRecover(): boolean {
    const lastCommitted = this.committed.findLastIndex(({ voters }) => voters !== undefined);
    const hasMajority = ({ majority, all }: VoterSet): boolean =>
      all.filter(({ nodeId, directoryId }) => this.nodeOf(nodeId).directoryId === directoryId).length >= majority;
    // Nodes may not know that the last change is committed, so the set before it counts too.
    const from = this.committed.findLastIndex(({ voters }, at) => at < lastCommitted && voters !== undefined);
    const sets = this.nodes.flatMap(({ log }) => [
      ...(from < 0 ? [log.initialVoters] : []),
      ...log.entries.slice(Math.max(0, from)).map(({ voters }) => voters),
    ]);
    const inUse = sets.flatMap((keys) => (keys ? [voterSetOf(keys)] : []));
    return this.dynamic === null || (inUse.length > 0 && inUse.every(hasMajority));
  }

  /** Stops the faults, and delivers and flushes everything. */
  settle(): void {
    for (const message of this.messages.splice(0)) this.deliver(message);
    for (const node of this.nodes) {
      this.flush(node, true);
      node.nowMs += 10;
      this.happen(node, { kind: 'tick' });
    }
  }

  append(node: ModelNode): void {
    if (node.raft.role.kind !== 'leader') return;
    node.log.entries.push({ epoch: node.raft.epoch, id: ++this.lastEntryId });
    this.happen(node, { kind: 'appended' });
  }

  private tick(node: ModelNode): void {
    const wait = node.raft.nextDeadlineMs - node.nowMs;
    node.nowMs += this.random.integer(3) === 0 && Number.isFinite(wait) ? Math.max(0, wait) : this.random.integer(20);
    this.happen(node, { kind: 'tick' });
  }

  private flush(node: ModelNode, isWhole = this.random.integer(2) === 0): void {
    const { log } = node;
    if (log.isSettled) return;
    // Records appended during an fsync wait for the next one.
    log.flushedOffset += isWhole
      ? log.endOffset - log.flushedOffset
      : this.random.integer(log.endOffset - log.flushedOffset);
    this.happen(node, { kind: 'flushed', isRefused: false });
  }

  private crash(node: ModelNode): void {
    const { log } = node;
    // Some unflushed records may survive.
    log.entries.length = log.flushedOffset + this.random.integer(log.endOffset - log.flushedOffset + 1);
    log.flushedOffset = log.endOffset;
    node.life++;
    const pending = [...node.tokens.values()];
    node.tokens = new Map();
    node.highWatermark = -1;
    node.raft = this.newRaft(node);
    this.happen(node, { kind: 'tick' });
    for (const { from, to, id, life } of pending) {
      const sender = this.nodeOf(from);
      if (sender.life === life)
        this.happen(sender, { kind: 'failed', id, from: to, isUnreachable: this.random.integer(2) === 0 });
    }
  }

  private nodeOf(id: number): ModelNode {
    return this.nodes.find((node) => node.id === Math.abs(id))!;
  }

  private lose(message: Message): void {
    const [sender, other] = message.kind === 'request' ? [message.from, message.to] : [message.to, message.from];
    const node = this.nodeOf(sender);
    if (node.life === message.life)
      this.happen(node, { kind: 'failed', id: message.id, from: other, isUnreachable: false });
  }

  private deliver(message: Message): void {
    const { from, to, id, life } = message;
    const node = this.nodeOf(to);
    if (message.kind === 'response') {
      if (node.life === life) this.happen(node, { kind: 'response', id, from, response: message.response });
      return;
    }
    const token = ++node.lastToken;
    node.tokens.set(token, { from, to, id, life });
    this.happen(node, { kind: 'request', token, request: message.request });
  }

  private happen(node: ModelNode, event: RaftEvent): void {
    for (const effect of node.raft.step(event, node.nowMs)) this.execute(node, effect);
    this.check(node);
  }

  private execute(node: ModelNode, effect: Effect): void {
    const { log } = node;
    switch (effect.kind) {
      case 'persist':
        if (effect.election.votedId >= 0) this.noteVote(node, effect.election);
        node.election = effect.election;
        return;
      case 'send':
        this.messages.push({ ...effect, kind: 'request', from: node.id, life: node.life });
        if (this.messages.length > MESSAGES_MAX) this.lose(this.messages.shift()!);
        return;
      case 'response': {
        const { from, to, id, life } = node.tokens.get(effect.token)!;
        node.tokens.delete(effect.token);
        this.messages.push({
          kind: 'response',
          from: to,
          to: from,
          id,
          life,
          response: this.complete(log, effect.response),
        });
        return;
      }
      case 'appendLeaderChange': {
        const initial = log.latestVoters?.offset === -1 ? { voters: log.initialVoters! } : {};
        log.entries.push({ epoch: effect.epoch, id: ++this.lastEntryId, ...initial });
        return;
      }
      case 'appendFetched':
        log.entries.push(...(JSON.parse(effect.records.toString()) as Entry[]));
        return;
      case 'truncate':
        log.truncateTo(effect.offset);
        return;
      case 'highWatermark':
        return this.commit(node, effect.offset);
      case 'snapshotChunk':
        throw new Error('there are no snapshots here');
      case 'leader':
    }
  }

  private complete(log: ModelLog, response: PeerResponse): PeerResponse {
    if (response.kind !== 'fetch' || response.readFrom === null) return response;
    const { offset } = response.readFrom;
    const entries = log.entries.slice(offset, offset + 1 + this.random.integer(3));
    return { ...response, records: Buffer.from(JSON.stringify(entries)) };
  }

  private commit(node: ModelNode, offset: number): void {
    for (let at = Math.max(0, node.highWatermark); at < offset; at++) {
      const entry = node.log.entries[at];
      if (entry === undefined) throw new Error(`n${node.id} commits ${at}, and has a log to ${node.log.endOffset}`);
      const known = (this.committed[at] ??= entry);
      this.commitEpochs[at] ??= node.raft.epoch;
      if (known.id !== entry.id) throw new Error(`committed at ${at}: ${known.id}, and on n${node.id} ${entry.id}`);
    }
  }

  private noteVote(node: ModelNode, { epoch, votedId }: ElectionState): void {
    const key = `${node.directoryId}/${epoch}`;
    const before = this.votes.get(key) ?? votedId;
    if (before !== votedId)
      throw new Error(`one vote an epoch: n${node.id} votes for n${before} and n${votedId} in ${epoch}`);
    this.votes.set(key, votedId);
  }

  private check(node: ModelNode): void {
    const { id, raft, log } = node;
    if (raft.highWatermark < node.highWatermark) throw new Error(`the high watermark of n${id} falls`);
    node.highWatermark = raft.highWatermark;
    if (node.election.epoch !== raft.epoch || node.election.votedId !== raft.votedId) {
      throw new Error(`n${id} is in epoch ${raft.epoch}, and has not persisted it`);
    }
    if (raft.role.kind !== 'leader') return;
    const before = this.leaders.get(raft.epoch);
    if (before === id) return;
    if (before !== undefined) throw new Error(`one leader an epoch: n${before} and n${id} lead ${raft.epoch}`);
    this.leaders.set(raft.epoch, id);
    for (const [offset, entry] of this.committed.entries()) {
      // A delayed vote can elect a leader after a later epoch has started. That leader commits nothing.
      if (this.commitEpochs[offset]! <= raft.epoch && log.entries[offset]?.id !== entry.id)
        throw new Error(`n${id} leads ${raft.epoch} without what was committed at ${offset}`);
    }
  }
}
