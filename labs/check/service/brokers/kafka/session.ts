/** The group members and the transactional ids of one instance. */
import type { Instance, Member, Session, Sessions, Timer } from '../../rig/instance.ts';
import { MEMBER_SILENCE_MS } from '../../timing.ts';
import { MemberTimers } from './member-timers.ts';

interface Coordinator extends Sessions {
  sessionOf(instance: Instance): KafkaSession;
  evict(member: Member): Promise<void>;
  abortTransaction(transactionalId: string): Promise<void>;
}

export class KafkaSession implements Session {
  readonly transactionalIds = new Set<string>();
  readonly members = new Map<string, Member>();
  /** By member id, the time of its latest request. */
  readonly heardAtMs = new Map<string, number>();
  readonly timers: MemberTimers;
  readonly #cluster: Coordinator;
  readonly #instance: Instance;
  #hasEnded = false;

  constructor(cluster: Coordinator, instance: Instance) {
    this.#cluster = cluster;
    this.#instance = instance;
    this.timers = new MemberTimers(instance.clock);
  }

  get isMember(): boolean {
    return this.members.size > 0;
  }

  get identities(): string[] {
    const instanceIds = [...this.members.values()].flatMap(({ groupInstanceId }) => groupInstanceId ?? []);
    return [...instanceIds, ...this.transactionalIds];
  }

  timersSince(sinceMs: number): Timer[] {
    return this.timers.since(sinceMs);
  }

  async evict(): Promise<void> {
    await Promise.all([...this.members.values()].map((member) => this.#cluster.evict(member)));
  }

  async end(others: readonly Instance[]): Promise<void> {
    this.#hasEnded = true;
    const isOwn = (id: string): boolean =>
      !others.some((each) => this.#cluster.sessionOf(each).transactionalIds.has(id));
    await Promise.all([...this.transactionalIds].filter(isOwn).map((id) => this.#cluster.abortTransaction(id)));
  }

  /**
   * A client that has started over after an outage leaves its old member behind, and its next rebalance would wait for
   * the session timeout. Removes the members that stay silent while the instance tries to join.
   */
  onOutageEnded(): void {
    const instance = this.#instance;
    const sinceMs = instance.clock.now();
    const cancel = instance.clock.every(MEMBER_SILENCE_MS, () => {
      const silent = [...this.members.values()].filter(({ memberId }) => (this.heardAtMs.get(memberId) ?? 0) < sinceMs);
      const isJoining = instance.positions.size === 0 && (instance.joinAtMs ?? 0) > sinceMs;
      if (silent.length > 0 && instance.isAlive && !isJoining) return;
      cancel();
      for (const member of instance.isAlive ? silent : []) void this.#cluster.evict(member);
    });
  }

  onMember(member: Member): void {
    // Later KIP-848 heartbeats omit the instance id.
    if (this.members.has(member.memberId)) return;
    this.members.set(member.memberId, member);
    this.heardAtMs.set(member.memberId, this.#instance.clock.now());
    // The response to a JoinGroup request can arrive long after the process has ended.
    if (this.#hasEnded) void this.#cluster.evict(member);
  }
}
