import { ZERO_UUID } from '../../protocol/writer.ts';
import { DEFAULT_QUORUM_SETTINGS } from '../quorum-settings.ts';
import { Raft } from '../raft.ts';
import type {
  Effect,
  ElectionState,
  FetchRequest,
  FetchResponse,
  PeerRequest,
  PeerResponse,
  VoteRequest,
} from '../raft-events.ts';
import { VoterSet } from '../voters.ts';
import { ModelLog } from './model-log.ts';

/** Helpers for testing single transitions of the core, as node 1 of three. */
export const ELECTION_MS = 1000; // With random() fixed at 0.5, an election starts after 1.5 times this.

export class Node {
  readonly log = new ModelLog();
  readonly raft: Raft;
  nowMs = 0;
  private lastToken = 0;

  constructor(
    options: { election?: Partial<ElectionState>; self?: number; voters?: number[]; epochs?: number[] } = {},
  ) {
    this.log.entries = (options.epochs ?? []).map((epoch, id) => ({ epoch, id }));
    this.log.flushedOffset = this.log.endOffset;
    this.raft = new Raft({
      self: options.self ?? 1,
      voters: new VoterSet((options.voters ?? [1, 2, 3]).map((nodeId) => ({ nodeId, address: null }))),
      settings: { ...DEFAULT_QUORUM_SETTINGS, electionTimeoutMs: ELECTION_MS },
      log: this.log,
      random: () => 0.5,
      election: { epoch: 0, leaderId: -1, votedId: -1, ...options.election },
      highWatermark: -1,
      nowMs: 0,
    });
  }

  get kind(): string {
    return this.raft.role.kind;
  }

  pass(ms: number): readonly Effect[] {
    this.nowMs += ms;
    return this.done(this.raft.step({ kind: 'tick' }, this.nowMs));
  }

  receive(request: PeerRequest): { response: PeerResponse | undefined; effects: readonly Effect[] } {
    const token = ++this.lastToken;
    const effects = this.done(this.raft.step({ kind: 'request', token, request }, this.nowMs));
    const found = effects.find((effect) => effect.kind === 'response' && effect.token === token);
    return { response: found?.kind === 'response' ? found.response : undefined, effects };
  }

  response(id: number, from: number, response: PeerResponse): readonly Effect[] {
    return this.done(this.raft.step({ kind: 'response', id, from, response }, this.nowMs));
  }

  flush(): readonly Effect[] {
    this.log.flushedOffset = this.log.endOffset;
    return this.done(this.raft.step({ kind: 'flushed', isRefused: false }, this.nowMs));
  }

  append(): readonly Effect[] {
    this.log.entries.push({ epoch: this.raft.epoch, id: 0 });
    return this.raft.step({ kind: 'appended' }, this.nowMs);
  }

  private done(effects: readonly Effect[]): readonly Effect[] {
    for (const effect of effects) {
      if (effect.kind === 'appendLeaderChange') this.log.entries.push({ epoch: effect.epoch, id: 0 });
      if (effect.kind === 'truncate') this.log.truncateTo(effect.offset);
      if (effect.kind === 'appendFetched') this.log.entries.push(...JSON.parse(effect.records.toString()));
    }
    return effects;
  }
}

type Sent = Extract<Effect, { kind: 'send' }>;
export const sends = (effects: readonly Effect[], kind: PeerRequest['kind']): Sent[] =>
  effects.filter((effect): effect is Sent => effect.kind === 'send' && effect.request.kind === kind);
export const persisted = (effects: readonly Effect[]): ElectionState | undefined => {
  const index = effects.findIndex(({ kind }) => kind === 'persist');
  if (index > 0 && effects.slice(0, index).some(({ kind }) => kind !== 'leader'))
    throw new Error('something leaves before it');
  const effect = effects[index];
  return effect?.kind === 'persist' ? effect.election : undefined;
};

export const vote = (fields: Partial<VoteRequest>): VoteRequest => ({
  kind: 'vote',
  candidateId: 2,
  epoch: 1,
  lastEpoch: 0,
  endOffset: 0,
  isPreVote: false,
  ...fields,
});
export const granted = (fields: Partial<PeerResponse> = {}): PeerResponse =>
  ({
    kind: 'vote',
    errorCode: 0,
    leaderId: -1,
    epoch: 1,
    isGranted: true,
    isPreVote: false,
    ...fields,
  }) as PeerResponse;
export const fetchOf = (fields: Partial<FetchRequest>): FetchRequest => ({
  kind: 'fetch',
  replicaId: 2,
  directoryId: ZERO_UUID,
  epoch: 1,
  fetchOffset: 0,
  lastFetchedEpoch: 0,
  highWatermark: -1,
  maxWaitMs: 500,
  maxBytes: 1000,
  ...fields,
});
export const fetched = (fields: Partial<FetchResponse>): FetchResponse => ({
  kind: 'fetch',
  errorCode: 0,
  leaderId: 2,
  epoch: 1,
  highWatermark: 0,
  logStartOffset: 0,
  diverging: null,
  snapshotId: null,
  records: Buffer.alloc(0),
  readFrom: null,
  ...fields,
});

/** Node 1, elected in epoch 1 by node 2. */
export function leader(epochs: number[] = []): Node {
  const node = new Node({ epochs });
  const preVotes = sends(node.pass(ELECTION_MS * 1.5), 'vote');
  const epoch = node.raft.epoch;
  const candidateEffects = node.response(
    preVotes[0]!.id,
    preVotes[0]!.to,
    granted({ epoch, isPreVote: true } as Partial<PeerResponse>),
  );
  const real = sends(candidateEffects, 'vote');
  node.response(real[0]!.id, real[0]!.to, granted({ epoch: epoch + 1 } as Partial<PeerResponse>));
  if (node.kind !== 'leader') throw new Error(`a ${node.kind}, not elected`);
  return node;
}

export function follower(epochs: number[] = [], epoch = 1): Node {
  const node = new Node({ epochs });
  node.receive({ kind: 'beginEpoch', leaderId: 2, epoch });
  if (node.raft.leaderId !== 2) throw new Error('node 2 is not followed');
  return node;
}

/** The open fetch of a follower. */
export function openFetch(node: Node): number {
  const { role } = node.raft;
  if (role.kind !== 'follower' || role.fetch.openId === null) throw new Error('no fetch is open');
  return role.fetch.openId;
}
