import type { SimLife, SimProcess } from '../../ports/sim/process.ts';
import type { SimRandom } from '../../ports/sim/random.ts';
import { EVENT_NETWORK, SimWorld } from '../../ports/sim/world.ts';
import { recordsOf } from '../../protocol/record.ts';
import { batchesIn } from '../../protocol/record-batch.ts';
import type { Api, ResponseInput } from '../../protocol/schema.ts';
import { writeInitialVoters } from '../initial-voters.ts';
import { MetadataQuorum } from '../metadata-quorum.ts';
import type { SendToPeer } from '../peer-sender.ts';
import { NotLeaderError } from '../pending-appends.ts';
import { DEFAULT_QUORUM_SETTINGS, type QuorumSettings } from '../quorum-settings.ts';
import type { VoterChange } from '../raft-voters.ts';
import { dynamicVoter, type Voter, VoterSet } from '../voters.ts';
import { Ledger, TestMachine } from './test-machine.ts';

/**
 * A quorum in the simulator, with one process and disk per node. Messages are encoded, delayed and lost. `check`
 * verifies the named invariants after every event.
 */
export const SIM_SETTINGS: QuorumSettings = {
  ...DEFAULT_QUORUM_SETTINGS,
  electionTimeoutMs: 150,
  fetchTimeoutMs: 300,
  electionBackoffMaxMs: 100,
  requestTimeoutMs: 200,
  fetchMaxBytes: 600,
  fetchSnapshotMaxBytes: 700,
  logSegmentBytes: 1500,
  recordBytesBetweenSnapshotsMax: 2500,
  retentionMaxBytes: 14_000,
};

const CLUSTER_ID = 'bXFsYWItc2ltdWxhdGVkMA';

/** `initial`: the first voters are formatted as a dynamic quorum. `upgraded`: they start as a static one. */
export type DynamicStart = 'initial' | 'upgraded';

const LISTENER = 'CONTROLLER';

interface SimNode {
  readonly id: number;
  readonly process: SimProcess;
  life: SimLife;
  quorum: MetadataQuorum;
  machine: TestMachine;
  /** Must not decrease within an incarnation. */
  highWatermark: number;
  appliedOffset: number;
  wasClean: boolean;
}

interface Acknowledged {
  readonly offset: number;
  readonly text: string;
}

export class SimQuorum {
  readonly world: SimWorld;
  readonly voterIds: readonly number[];
  readonly nodes = new Map<number, SimNode>();
  readonly ledger = new Ledger();
  readonly acknowledged: Acknowledged[] = [];
  /** Links that drop all messages, as `from>to`. */
  readonly cuts = new Set<string>();
  readonly random: SimRandom;
  readonly problems: string[] = [];
  private readonly settings: QuorumSettings;
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();
  private readonly checkedLeaders = new Set<string>();
  /** The highest high watermark in each epoch. */
  private readonly committed = new Map<number, number>();
  private proposals = 0;
  isSlow = false;
  /** Committed voter changes. */
  voterChanges = 0;
  private readonly dynamic: DynamicStart | undefined;
  private readonly ids: readonly number[];

  constructor(options: {
    readonly seed: number;
    readonly voters: number;
    readonly observers: number;
    readonly settings?: Partial<QuorumSettings>;
    /** With this, call `formatAndStart`. */
    readonly dynamic?: DynamicStart | undefined;
  }) {
    this.world = new SimWorld({ seed: options.seed });
    this.random = this.world.random('cluster');
    this.settings = { ...SIM_SETTINGS, ...options.settings };
    this.voterIds = Array.from({ length: options.voters }, (_, index) => index + 1);
    this.dynamic = options.dynamic;
    this.ids = [...this.voterIds, ...Array.from({ length: options.observers }, (_, index) => 101 + index)];
    if (this.dynamic === undefined) for (const id of this.ids) this.start(id);
  }

  async formatAndStart(): Promise<void> {
    const voters = new VoterSet(this.voterIds.map((id) => this.voterOf(id)));
    for (const id of this.dynamic === 'initial' ? this.voterIds : []) {
      const process = this.world.process(`n${id}`);
      let isDone = false;
      process.spawn(() => writeInitialVoters(process.ports.files, '/', voters, 0).then(() => void (isDone = true)));
      await this.world.run({ until: () => isDone });
    }
    for (const id of this.ids) this.start(id);
  }

  private voterOf(id: number): Voter {
    const directoryId = Buffer.from(`directory ${id}`.padEnd(16)).toString('base64url');
    return dynamicVoter(id, directoryId, [{ name: LISTENER, host: `n${id}`, port: 9093 }]);
  }

  /** Asks every node that considers itself the leader to add or remove that node, or first to upgrade the quorum. */
  changeVoter(id: number): void {
    const voter = this.voterOf(id);
    for (const { quorum, process } of this.live.filter((each) => each.quorum.state === 'leader')) {
      let change: VoterChange = { kind: 'add', voter };
      if (quorum.voters.has(id)) change = { kind: 'remove', nodeId: id, directoryId: voter.directoryId! };
      if (!quorum.isDynamic) change = { kind: 'upgrade', listenerName: LISTENER };
      process.spawn(async () => {
        if ((await quorum.changeVoters(change)) === null) this.voterChanges++;
      });
    }
  }

  get all(): SimNode[] {
    return [...this.nodes.values()];
  }

  get live(): SimNode[] {
    return this.all.filter(({ process, life }) => process.alive && process.life === life);
  }

  /** The active leader with the latest epoch. */
  get leader(): SimNode | undefined {
    return this.live
      .filter(({ quorum }) => quorum.isLeader)
      .sort((a, b) => b.quorum.leader.epoch - a.quorum.leader.epoch)[0];
  }

  /** Starts a node, or starts it again after its process ended. */
  start(id: number): void {
    const process = this.world.process(`n${id}`);
    const before = this.nodes.get(id);
    if (before !== undefined && !process.alive) process.restart();
    const machine = new TestMachine(this.ledger, `n${id}`);
    const { clock, random, files } = process.ports;
    const isStatic = this.dynamic === undefined || (this.dynamic === 'upgraded' && this.voterIds.includes(id));
    const quorum = MetadataQuorum.open({
      clock,
      random,
      files,
      // The root directory's entry is durable, like that of an opened log directory.
      logDir: '/',
      isClean: before?.wasClean ?? false,
      nodeId: id,
      clusterId: CLUSTER_ID,
      directoryId: this.voterOf(id).directoryId!,
      voters: isStatic ? this.voterIds.map((nodeId) => ({ nodeId, address: this.voterOf(nodeId).address })) : [],
      bootstrapServers: this.dynamic
        ? this.ids.filter((each) => each !== id).map((each) => this.voterOf(each).address!)
        : [],
      listenerName: LISTENER,
      listeners: this.voterOf(id).listeners!,
      settings: this.settings,
      send: this.sender(id, process),
      stateMachine: machine,
      onProblem: (message) => this.problems.push(message),
      onFatal: (error) => {
        throw error;
      },
    });
    const node = {
      id,
      process,
      life: process.life,
      quorum,
      machine,
      highWatermark: -1,
      appliedOffset: 0,
      wasClean: false,
    };
    this.nodes.set(id, node);
    process.spawn(() => quorum.start());
  }

  /** Shuts a node down cleanly. */
  close(node: SimNode): void {
    node.process.spawn(async () => {
      await node.quorum.close();
      node.wasClean = true;
      node.process.crash();
    });
  }

  /** Appends one to three values on a node that considers itself the leader. */
  propose(): void {
    const leading = this.live.filter(({ quorum }) => quorum.isLeader);
    if (leading.length === 0) return;
    const node = leading[this.random.integer(leading.length)]!;
    const texts = Array.from({ length: 1 + this.random.integer(3) }, () => `p${++this.proposals}`.padEnd(20));
    node.process.spawn(async () => {
      try {
        const { lastOffset } = await node.quorum.append(texts.map((text) => Buffer.from(text)));
        this.acknowledged.push({ offset: lastOffset - texts.length + 1, text: texts.join('|') });
        if (node.quorum.lastAppliedOffset <= lastOffset) throw new Error('acknowledged before it was applied');
      } catch (error) {
        if (!(error instanceof NotLeaderError)) throw error;
      }
    });
  }

  private sender(from: number, process: SimProcess): SendToPeer {
    const { life } = process;
    const { clock } = process.ports;
    return (peer, api, body, { timeoutMs }) => {
      const address = this.nodes.get(from)!.quorum.addresses.addressOf(peer);
      if (address === null) return Promise.reject(new Error(`the address of node ${peer} is unknown`));
      const to = Number(address.host.slice(1));
      const response = new Promise<unknown>((resolve, reject) => {
        const fail = (message: string) => () => reject(new Error(message));
        const timer = clock.setTimer(timeoutMs, fail('no answer in time'));
        const { versionMax } = api.request;
        const request = api.request.decode(versionMax, api.request.encode(versionMax, body as never));
        this.noteRequest(from, api, request);
        this.deliver(from, to, () => {
          const target = this.nodes.get(to)!;
          const reply = (back: () => void) => this.deliver(to, from, back, life);
          this.handle(target, api, request).then(
            (response) => {
              const bytes = api.response.encode(versionMax, response as never);
              this.noteResponse(to, api, request, response);
              reply(() => {
                timer.cancel();
                resolve(api.response.decode(versionMax, bytes));
              });
            },
            () => reply(fail('the connection broke')),
          );
        });
      });
      return response as never;
    };
  }

  /** Runs `action` on the target after a delay, if the link is up and the process is alive. */
  private deliver(from: number, to: number, action: () => void, life = this.nodes.get(to)?.life): void {
    if (life === undefined || this.cuts.has(`${from}>${to}`)) return;
    let delayMs = 0.3 + this.random.float() * 2;
    if (this.isSlow && this.random.integer(20) === 0) delayMs += this.random.integer(400);
    this.world.schedule(delayMs, life, EVENT_NETWORK, () => {
      if (!this.cuts.has(`${from}>${to}`)) action();
    });
  }

  // biome-ignore lint/suspicious/noExplicitAny: the messages of five APIs
  private handle(node: SimNode, api: Api<any, any>, request: any): Promise<ResponseInput<any>> {
    const { quorum } = node;
    switch (api.name) {
      case 'Vote':
        return quorum.vote(request);
      case 'BeginQuorumEpoch':
        return quorum.beginQuorumEpoch(request);
      case 'EndQuorumEpoch':
        return quorum.endQuorumEpoch(request);
      case 'Fetch':
        return quorum.fetch(request);
      case 'FetchSnapshot':
        return quorum.fetchSnapshot(request);
      default:
        throw new Error(api.name);
    }
  }

  // biome-ignore lint/suspicious/noExplicitAny: the messages of five APIs
  private noteRequest(from: number, api: Api<any, any>, request: any): void {
    if (api.name === 'Fetch') {
      const { fetchOffset } = request.topics[0].partitions[0];
      const { flushedOffset } = this.nodes.get(from)!.quorum.log;
      if (fetchOffset > flushedOffset)
        throw new Error(`n${from} fetches from ${fetchOffset}, but has flushed only ${flushedOffset}`);
    }
    if (api.name !== 'Vote') return;
    const { preVote, replicaEpoch } = request.topics[0].partitions[0];
    if (!preVote) this.noteVote(from, replicaEpoch, from);
  }

  // biome-ignore lint/suspicious/noExplicitAny: the messages of five APIs
  private noteResponse(by: number, api: Api<any, any>, request: any, response: any): void {
    if (api.name !== 'Vote') return;
    const { preVote, replicaEpoch, replicaId } = request.topics[0].partitions[0];
    if (!preVote && response.topics[0]?.partitions[0].voteGranted) this.noteVote(by, replicaEpoch, replicaId);
  }

  private noteVote(by: number, epoch: number, candidate: number): void {
    const key = `${by}/${epoch}`;
    const before = this.votes.get(key);
    if (before !== undefined && before !== candidate) {
      throw new Error(`one vote an epoch: n${by} votes for n${before} and n${candidate} in epoch ${epoch}`);
    }
    this.votes.set(key, candidate);
  }

  /** The invariants that can be seen between two events. */
  check(): void {
    for (const node of this.live) {
      const { id, quorum, machine } = node;
      const { epoch } = quorum.leader;
      // A leader acts only after its election is durable, and its first act is to append a record.
      if (quorum.state === 'leader' && quorum.log.lastEpoch === epoch) this.checkLeader(node);
      if (quorum.highWatermark < node.highWatermark) {
        throw new Error(`the high watermark of n${id} falls from ${node.highWatermark} to ${quorum.highWatermark}`);
      }
      node.highWatermark = quorum.highWatermark;
      if (quorum.lastAppliedOffset !== node.appliedOffset) {
        node.appliedOffset = quorum.lastAppliedOffset;
        if (machine.digest !== this.ledger.digestAt(node.appliedOffset)) {
          throw new Error(`n${id} has another state than the others had at ${node.appliedOffset}`);
        }
      }
      this.committed.set(epoch, Math.max(this.committed.get(epoch) ?? 0, quorum.highWatermark));
    }
  }

  private checkLeader({ id, quorum }: SimNode): void {
    const { epoch } = quorum.leader;
    const before = this.leaders.get(epoch);
    if (before !== undefined && before !== id)
      throw new Error(`one leader an epoch: n${before} and n${id} lead ${epoch}`);
    this.leaders.set(epoch, id);
    const key = `${id}/${epoch}`;
    if (this.checkedLeaders.has(key)) return;
    this.checkedLeaders.add(key);
    // A delayed vote can elect a leader after a later epoch has started. That leader commits nothing.
    const committed = Math.max(0, ...[...this.committed].map(([each, offset]) => (each <= epoch ? offset : 0)));
    if (quorum.logEndOffset < committed) {
      throw new Error(`n${id} leads ${epoch} with a log to ${quorum.logEndOffset}; ${committed} was committed`);
    }
    const held = this.logOf(quorum);
    for (const { offset, text } of this.acknowledged) {
      if (offset >= quorum.logStartOffset && offset < committed && held.get(offset) !== text) {
        throw new Error(`n${id} leads ${epoch} without what was acknowledged at ${offset}: ${text}`);
      }
    }
  }

  private logOf(quorum: MetadataQuorum): Map<number, string> {
    const log = quorum.log;
    const held = new Map<number, string>();
    for (let offset = log.startOffset; offset < log.endOffset;) {
      const before = offset;
      for (const batch of batchesIn(log.read(offset))) {
        if (!batch.isControl)
          held.set(batch.baseOffset, [...recordsOf(batch)].map(({ value }) => String(value)).join('|'));
        offset = batch.nextOffset;
      }
      if (offset === before) throw new Error(`nothing at ${offset} in a log to ${log.endOffset}`);
    }
    return held;
  }

  /** Advances time, and calls `check` between events. */
  async run(untilTimeMs: number, until?: () => boolean): Promise<boolean> {
    let isDone = false;
    await this.world.run({
      untilTimeMs,
      until: () => {
        this.check();
        return (isDone = until?.() ?? false);
      },
    });
    return isDone;
  }

  heal(): void {
    this.cuts.clear();
    this.isSlow = false;
    for (const { id, process } of this.all) {
      process.resume();
      process.setClock({ driftPpm: 0 });
      if (!process.alive) this.start(id);
    }
  }
}
