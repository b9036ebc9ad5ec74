import type { Log } from '../log/log.ts';
import type { Clock } from '../ports/clock.ts';
import type { Files } from '../ports/files.ts';
import type { Address } from '../ports/network.ts';
import type { Random } from '../ports/random.ts';
import type { Fetch } from '../protocol/messages/01-fetch.ts';
import type { Vote } from '../protocol/messages/52-vote.ts';
import type { BeginQuorumEpoch } from '../protocol/messages/53-begin-quorum-epoch.ts';
import type { EndQuorumEpoch } from '../protocol/messages/54-end-quorum-epoch.ts';
import type { FetchSnapshot } from '../protocol/messages/59-fetch-snapshot.ts';
import { RecordBatchBuilder } from '../protocol/record-batch-builder.ts';
import type { RequestOf, ResponseInput } from '../protocol/schema.ts';
import { messageOf } from '../support/errors.ts';
import { Applier } from './applier.ts';
import { controlBatch, firstVotersRecords, leaderChangeRecord, votersRecord } from './control-batches.ts';
import { ElectionStateFile } from './election-state-file.ts';
import { readInitialVoters } from './initial-voters.ts';
import { PeerAddresses } from './peer-addresses.ts';
import type { Me } from './peer-messages.ts';
import { PeerRequests } from './peer-requests.ts';
import { isRefusal, type SendToPeer, sendPeerRequest } from './peer-sender.ts';
import { NotLeaderError, PendingAppends } from './pending-appends.ts';
import { describeQuorum, type QuorumDescription } from './quorum-description.ts';
import { BATCH_BYTES_MAX, metadataDirectory, QuorumLog } from './quorum-log.ts';
import type { QuorumSettings } from './quorum-settings.ts';
import { Raft } from './raft.ts';
import { RaftDriver } from './raft-driver.ts';
import type { Effect, ElectionState, HeardLeader, LeaderAndEpoch, PeerRequest } from './raft-events.ts';
import type { SnapshotId } from './raft-log.ts';
import { isInstalling } from './raft-responses.ts';
import { decideVoterChange, NOT_LEADER, type VoterChange, type VoterRefusal } from './raft-voters.ts';
import type { Role } from './roles.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { Snapshots } from './snapshots.ts';
import type { StateMachine } from './state-machine.ts';
import { type Voter, type VoterListener, VoterSet } from './voters.ts';

/**
 * This node's member of the metadata quorum, as voter or observer. It connects the Raft core (`raft.ts`) to the log,
 * the files, the peers and the state machine.
 *
 * Invariants:
 * - An append resolves when a majority has flushed it and it is applied locally.
 * - The state machine sees only committed batches, in the same order on every node.
 * - A broken invariant or a disk failure removes this node from the quorum (`onFatal`). Nothing is written afterward.
 */
interface MetadataQuorumOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  /** The log directory that contains the metadata log. The caller has locked it. */
  readonly logDir: string;
  /** The log directory was shut down cleanly. */
  readonly isClean: boolean;
  readonly nodeId: number;
  readonly clusterId: string;
  /** The id of `logDir`. */
  readonly directoryId: string;
  /** The static voters, or none. A VotersRecord on disk replaces them. */
  readonly voters: readonly Voter[];
  /** Where to look for the leader, besides the voters. */
  readonly bootstrapServers?: readonly Address[];
  /** The first of controller.listener.names. */
  readonly listenerName?: string;
  /** This node's controller listeners, as advertised. The host is empty where the configuration names none. */
  readonly listeners?: readonly VoterListener[];
  readonly defaultHost?: string;
  readonly settings: QuorumSettings;
  readonly send: SendToPeer;
  readonly stateMachine: StateMachine;
  /** Messages for the operator. */
  readonly onProblem: (message: string) => void;
  /** This node has left the quorum because of an error. */
  readonly onFatal: (error: unknown) => void;
}

/** Pending appends. The controller makes one decision at a time, so there are few. */
const APPENDS_MAX = 10_000;
const RESIGN_WAIT_MS = 1000;

export class MetadataQuorum {
  private readonly options: MetadataQuorumOptions;
  private readonly me: Me;
  /** For inspection; only this class changes it. */
  readonly log: QuorumLog;
  readonly addresses: PeerAddresses;
  private readonly snapshots: Snapshots;
  private readonly electionState: ElectionStateFile;
  private readonly applier: Applier;
  private readonly schedule: SnapshotSchedule;
  private readonly raft: Raft;
  private readonly driver: RaftDriver;
  private readonly pending = new PendingAppends();
  private readonly requests: PeerRequests;
  private isFolderNew = true;
  private ended: string | null = null;
  /** The disk error that stopped this node, if any. */
  private failure: unknown = null;
  /** The reject callbacks of appends that are queued or failed to be written. */
  private readonly unwritten = new Set<(error: Error) => void>();
  /** Pending writes to files other than the log. */
  private readonly writing = new Set<Promise<void>>();
  /** A second call of `close` must not resolve before the log is durable. */
  private closing: Promise<void> | null = null;
  private onResigned: (() => void) | null = null;

  /**
   * Opens the files. Throws if the election state, the log or the latest snapshot is unusable. The message names the
   * file and the cause.
   */
  static open(options: MetadataQuorumOptions): MetadataQuorum {
    return new MetadataQuorum(options);
  }

  private constructor(options: MetadataQuorumOptions) {
    const { files, clock, random, nodeId, clusterId, directoryId, settings, logDir } = options;
    this.options = options;
    const voters = new VoterSet(options.voters);
    const directory = metadataDirectory(logDir);
    this.electionState = new ElectionStateFile(files, directory, clusterId, voters.ids);
    const election = this.electionState.read();
    this.snapshots = new Snapshots(files, directory);
    const { latest } = this.snapshots;
    this.log = new QuorumLog({
      ...options,
      firstVoters: latest === null ? readInitialVoters(files, logDir) : this.snapshots.votersOf(latest),
      snapshots: () => this.snapshots.ids,
      onFailed: (reason) => this.fail(new Error(`${directory}: ${reason}`)),
    });
    this.applier = new Applier(this.log, this.snapshots, options.stateMachine);
    this.schedule = new SnapshotSchedule(options, this.applier, this.log, this.snapshots, (work) => this.write(work));
    const addresses = new PeerAddresses({
      nodeId,
      staticVoters: voters,
      bootstrapServers: options.bootstrapServers ?? [],
      listenerName: options.listenerName ?? '',
      listeners: options.listeners ?? [],
      defaultHost: options.defaultHost ?? 'localhost',
      latestVoters: () => this.log.latestVoters,
      epoch: () => this.raft.epoch,
    });
    this.addresses = addresses;
    const raft = new Raft({
      self: nodeId,
      directoryId,
      voters,
      bootstrapIds: addresses.bootstrapIds,
      settings,
      log: this.log,
      random: () => random.float(),
      election,
      highWatermark: latest?.offset ?? -1,
      nowMs: clock.monotonic(),
    });
    this.raft = raft;
    this.me = new LocalNode(raft, { nodeId, clusterId, directoryId, addresses });
    this.driver = new RaftDriver({
      clock,
      raft: this.raft,
      persist: (state) => this.write(() => this.persist(state)),
      execute: (effect) => this.execute(effect),
      onStepped: () => this.stepped(),
      onFatal: (error) => this.fail(error),
    });
    this.requests = new PeerRequests({
      me: this.me,
      raft,
      driver: this.driver,
      log: this.log,
      snapshots: this.snapshots,
    });
  }

  /** Joins the quorum. A sole voter becomes leader, with everything applied, after two disk writes. */
  start(): void {
    const { latest } = this.snapshots;
    if (latest !== null) this.applier.load(latest);
    this.schedule.start();
    void this.write(() => this.log.writeTopicId());
    if (!this.log.isSettled) this.flush();
    this.driver.post({ kind: 'tick' });
  }

  /** The log itself, for inspection. */
  get metadataLog(): Log {
    return this.log.log;
  }

  get leader(): LeaderAndEpoch {
    return this.raft.leader;
  }

  /** The leader that this node followed last; null when this node has led since. */
  get lastLeader(): HeardLeader | null {
    return this.raft.lastLeader;
  }

  /** The value of Kafka's current-state metric. */
  get state(): Role['kind'] {
    return this.raft.role.kind;
  }

  get isVoter(): boolean {
    return this.raft.isVoter;
  }

  /** The latest voters that this node knows. None until a new node has fetched them. */
  get voters(): VoterSet {
    return this.raft.voters;
  }

  /** The static voters in `quorum-state` when it was opened. Null if there was no such file. */
  get storedVoterIds(): readonly number[] | null {
    return this.electionState.storedVoterIds;
  }

  /** Whether the voters are in the log, and can change (kraft.version 1). */
  get isDynamic(): boolean {
    return this.log.latestVoters !== null;
  }

  /** Whether the quorum is closed or has failed. */
  get isEnded(): boolean {
    return this.ended !== null;
  }

  /** This node leads, and has applied everything that was committed before its epoch. */
  get isLeader(): boolean {
    return this.ended === null && this.raft.isLeader && this.applier.appliedOffset >= this.raft.highWatermark;
  }

  /** −1 if unknown. */
  get highWatermark(): number {
    return this.raft.highWatermark;
  }

  get logEndOffset(): number {
    return this.log.endOffset;
  }

  get logStartOffset(): number {
    return this.log.startOffset;
  }

  /** Exclusive: everything below is applied. */
  get lastAppliedOffset(): number {
    return this.applier.appliedOffset;
  }

  /**
   * Appends the values as one atomic batch. Resolves when it is committed and applied locally. Rejects with
   * NotLeaderError if this node is not the leader, or loses leadership first. In that case the outcome is unknown.
   */
  append(values: readonly Buffer[]): Promise<{ readonly lastOffset: number }> {
    if (values.length === 0) return Promise.reject(new Error('an append requires at least one record'));
    if (this.pending.count >= APPENDS_MAX) {
      return Promise.reject(new Error(`too many pending appends to the metadata log: ${this.pending.count}`));
    }
    const nowMs = this.options.clock.now();
    const builder = new RecordBatchBuilder({});
    for (const value of values) builder.append(nowMs, null, value);
    const batch = builder.build();
    if (batch.length > BATCH_BYTES_MAX) {
      return Promise.reject(
        new Error(`a metadata batch of ${batch.length} bytes exceeds the limit of ${BATCH_BYTES_MAX}`),
      );
    }
    return this.asLeader(() => this.log.append(batch, this.raft.epoch));
  }

  /**
   * Changes the voters (KIP-853). Resolves with null when the change is committed, or else with the reason. After
   * NOT_LEADER_OR_FOLLOWER, the next leader may still commit it.
   */
  async changeVoters(
    change: VoterChange,
    { validateOnly = false, waitsForCommit = true } = {},
  ): Promise<VoterRefusal | null> {
    let refusal: VoterRefusal | null = null;
    const write = (): number | null => {
      const voters = decideVoterChange(this.raft, change);
      if (!(voters instanceof VoterSet)) refusal = voters;
      if (!(voters instanceof VoterSet) || validateOnly) return null;
      const records = this.isDynamic ? [votersRecord(voters)] : firstVotersRecords(voters);
      const offset = this.log.appendVoters(controlBatch(records, this.options.clock.now()), this.raft.epoch, voters);
      if (waitsForCommit) return offset;
      this.appended();
      return null;
    };
    try {
      await this.asLeader(write);
      return refusal;
    } catch (error) {
      if (error instanceof NotLeaderError) return NOT_LEADER;
      throw error;
    }
  }

  /** Calls `write` between two steps, and resolves when the offset that it returns, if any, is applied. */
  private asLeader(write: () => number | null): Promise<{ readonly lastOffset: number }> {
    return new Promise((resolve, reject) => {
      if (this.ended !== null) return reject(new NotLeaderError(this.ended));
      this.unwritten.add(reject);
      this.driver.run(() => {
        if (this.raft.role.kind !== 'leader') {
          this.unwritten.delete(reject);
          return reject(new NotLeaderError('this node is not the leader of the metadata quorum'));
        }
        const lastOffset = write();
        this.unwritten.delete(reject);
        if (lastOffset === null) return resolve({ lastOffset: -1 });
        this.pending.append(lastOffset).then(resolve, reject);
        this.appended();
      });
    });
  }

  private appended(): void {
    this.flush();
    this.driver.post({ kind: 'appended' });
  }

  /** Resolves when everything below `offset` is applied. Rejects if the quorum closes first. */
  whenApplied(offset: number): Promise<void> {
    if (this.applier.appliedOffset >= offset) return Promise.resolve();
    if (this.ended !== null) return Promise.reject(new Error(this.ended));
    return this.pending.whenApplied(offset);
  }

  vote(message: RequestOf<typeof Vote>): Promise<ResponseInput<typeof Vote>> {
    return this.requests.vote(message);
  }

  beginQuorumEpoch(message: RequestOf<typeof BeginQuorumEpoch>): Promise<ResponseInput<typeof BeginQuorumEpoch>> {
    return this.requests.beginQuorumEpoch(message);
  }

  endQuorumEpoch(message: RequestOf<typeof EndQuorumEpoch>): Promise<ResponseInput<typeof EndQuorumEpoch>> {
    return this.requests.endQuorumEpoch(message);
  }

  fetch(message: RequestOf<typeof Fetch>): Promise<ResponseInput<typeof Fetch>> {
    return this.requests.fetch(message);
  }

  fetchSnapshot(message: RequestOf<typeof FetchSnapshot>): Promise<ResponseInput<typeof FetchSnapshot>> {
    return this.requests.fetchSnapshot(message);
  }

  describe(): QuorumDescription {
    return describeQuorum(this.raft, this.me, this.options.clock);
  }

  /**
   * Closes the log cleanly. A leader resigns first, so that the others need not wait for their fetch timeout. Rejects
   * if the log has failed or cannot be closed cleanly. The files are closed either way.
   */
  close(): Promise<void> {
    this.closing ??= this.resignAndClose();
    return this.closing;
  }

  private async resignAndClose(): Promise<void> {
    if (this.ended === null) await this.resign();
    if (this.failure !== null) throw this.failure;
    if (this.ended !== null) return;
    this.end('the metadata quorum was closed');
    await Promise.all(this.writing);
    try {
      await this.log.close();
    } catch (error) {
      this.log.abandon();
      throw error;
    }
  }

  /** Closes the files of a quorum that was never started. */
  abandon(): void {
    this.end('the metadata quorum was closed');
    this.log.abandon();
  }

  private resign(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.options.clock.setTimer(RESIGN_WAIT_MS, resolve);
      this.onResigned = () => {
        timer.cancel();
        resolve();
      };
      this.driver.post({ kind: 'resign' });
    });
  }

  private end(reason: string): void {
    this.ended = reason;
    this.driver.stop();
    this.schedule.stop();
    this.snapshots.close();
    this.pending.closed(reason);
    for (const reject of this.unwritten) reject(new NotLeaderError(reason));
    this.unwritten.clear();
    this.requests.close(reason);
    this.onResigned?.();
  }

  private fail(error: unknown): void {
    if (this.ended !== null) return;
    this.end(`the metadata quorum has failed: ${messageOf(error)}`);
    this.failure = error;
    this.log.abandon();
    this.options.onFatal(error);
  }

  private execute(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        throw new Error('persist effects must be handled by the driver');
      case 'send':
        return this.send(effect.id, effect.to, effect.request);
      case 'response':
        return this.requests.respond(effect.token, effect.response);
      case 'appendLeaderChange':
        return this.appendLeaderChange(effect.epoch, effect.grantingVoters);
      case 'appendFetched':
        return this.appendFetched(effect.records);
      case 'truncate':
        this.log.truncateTo(effect.offset);
        return;
      case 'snapshotChunk':
        this.snapshots.take(effect.snapshotId, effect.position, effect.bytes);
        if (effect.isLast) void this.write(() => this.install(effect.snapshotId));
        return;
      case 'highWatermark':
        this.log.updateHighWatermark(effect.offset);
        this.applier.applyTo(effect.offset);
        this.pending.applied(this.applier.appliedOffset);
        this.schedule.applied();
        return;
      case 'leader':
        if (!effect.isLeader) this.pending.leadershipEnded();
        return this.options.stateMachine.leaderChanged(effect.leader, effect.isLeader);
    }
  }

  /** Leadership can end before it was reported, when nothing of the epoch was committed yet. */
  private stepped(): void {
    const { role } = this.raft;
    if (role.kind !== 'leader') this.pending.leadershipEnded();
    if (this.onResigned === null) return;
    if (role.kind !== 'leader' && (role.kind !== 'resigned' || role.outbox.isEmpty)) this.onResigned();
  }

  private async persist(state: ElectionState): Promise<void> {
    await this.electionState.write(state, this.raft.isStatic);
    if (!this.isFolderNew) return;
    // The directory's entry in its parent must be flushed too.
    await this.options.files.flushDirectory(this.options.logDir);
    this.isFolderNew = false;
  }

  private send(id: number, to: number, request: PeerRequest): void {
    const { send, settings } = this.options;
    const failed = (isUnreachable: boolean) => this.driver.post({ kind: 'failed', id, from: to, isUnreachable });
    sendPeerRequest(send, this.me, to, request, settings.requestTimeoutMs).then(
      (response) => {
        if (response === null) failed(false);
        else this.driver.post({ kind: 'response', id, from: to, response });
      },
      (error: unknown) => failed(isRefusal(error)),
    );
  }

  /** The first leader of a dynamic quorum also writes the initial voters, which other nodes can only fetch. */
  private appendLeaderChange(epoch: number, grantingVoters: readonly number[]): void {
    const { log, raft } = this;
    const record = leaderChangeRecord(raft.self, raft.voters, grantingVoters);
    const nowMs = this.options.clock.now();
    if (log.latestVoters?.offset !== -1) log.append(controlBatch([record], nowMs), epoch);
    else log.appendVoters(controlBatch([record, ...firstVotersRecords(raft.voters)], nowMs), epoch, raft.voters);
    this.flush();
  }

  /** Flushes the appended records, then notifies the core. */
  private flush(): void {
    this.log.flush().then(
      () => this.driver.post({ kind: 'flushed', isRefused: false }),
      (error) => this.fail(error),
    );
  }

  private appendFetched(records: Buffer): void {
    const refused = this.log.appendFetched(records, this.raft.epoch);
    if (refused === null) return this.flush();
    this.options.onProblem(`${this.log.directory}: rejected records from the leader: ${refused}`);
    this.driver.post({ kind: 'flushed', isRefused: true });
  }

  /** Replaces the log and the state with a fetched snapshot. */
  private async install(id: SnapshotId): Promise<void> {
    const isWanted = () => this.ended === null && isInstalling(this.raft, id);
    const isValid = await this.snapshots.finish(isWanted, this.options.onProblem);
    if (this.ended !== null) return;
    this.driver.run(() => {
      if (isValid) {
        this.log.beginAt(id.offset, this.snapshots.votersOf(id));
        this.applier.load(id);
        this.pending.applied(id.offset);
        this.flush();
      }
      this.driver.post({ kind: 'installed', snapshotId: id, isValid });
    });
  }

  /** Runs a file operation that `close` waits for. A failure is fatal. */
  private write(work: () => Promise<void>): Promise<void> {
    const done = work()
      .catch((error) => this.fail(error))
      .finally(() => this.writing.delete(done));
    this.writing.add(done);
    return done;
  }
}

/** A class, because an object literal with a getter would keep the whole node in memory until a full GC. */
class LocalNode implements Me {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly directoryId: string;
  readonly addresses: PeerAddresses;
  private readonly raft: Raft;

  constructor(raft: Raft, { nodeId, clusterId, directoryId, addresses }: Required<Omit<Me, 'voters'>>) {
    this.nodeId = nodeId;
    this.clusterId = clusterId;
    this.directoryId = directoryId;
    this.addresses = addresses;
    this.raft = raft;
  }

  get voters(): VoterSet {
    return this.raft.voters;
  }
}
