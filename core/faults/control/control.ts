/**
 * The operations of the control API. The HTTP routes and the JavaScript test API both call them.
 *
 * Invariant: when an operation resolves, it has taken effect on every broker.
 */
import type { Admin } from '../../client/admin/admin.ts';
import type { GroupDescription, GroupListing } from '../../client/admin/groups.ts';
import type { LoggedRequest, RuleStatus } from '../fault-engine.ts';
import type { RuleInput } from '../rule.ts';
import {
  BROKER_ACTIONS,
  type BrokerAction,
  type BrokerStatus,
  ControlError,
  type FaultHost,
  unsupportedByProxy,
} from './fault-host.ts';
import { moveLeader, type PartitionStatus, partitionsOf } from './leaders.ts';
import { evict, groupOf } from './members.ts';

/** A broker's ID, or an object that has it, such as the result of `leaderOf` or an entry of `brokers`. */
export type BrokerOrId = number | { readonly id: number };

/** Leaves any other value as it is, for the caller to reject. */
export function brokerIdOf(broker: BrokerOrId): number {
  return (broker as { readonly id?: number } | null)?.id ?? (broker as number);
}

/** Injects faults. Each method corresponds to a route of the HTTP control API, and rejects with a ControlError. */
export class Control {
  readonly #host: FaultHost;

  constructor(host: FaultHost) {
    this.#host = host;
  }

  /** Whether its operations use credentials for the cluster. Its HTTP server then serves only this process's user. */
  static hasCredentials(control: Control): boolean {
    return control.#host.hasCredentials;
  }

  /**
   * Adds a fault rule.
   *
   * @param rule The requests to match, and the action.
   * @returns The rule with its ID.
   * @throws RuleError that names the invalid field and its allowed values.
   * @example
   * await kafka.control.addRule({ api: 'OffsetCommit', action: 'error', error: 'REBALANCE_IN_PROGRESS' });
   */
  async addRule(rule: RuleInput<BrokerOrId>): Promise<RuleStatus> {
    const plain = rule?.broker === undefined ? rule : { ...rule, broker: brokerIdOf(rule.broker) };
    const added = this.#host.engine.add(plain as RuleInput);
    await this.#host.sync();
    return added;
  }

  /** Lists the rules, with how often each has matched and fired, and the requests that it holds. */
  async rules(): Promise<RuleStatus[]> {
    await this.#host.sync();
    return this.#host.engine.list();
  }

  /** Returns one rule. */
  async rule(id: number): Promise<RuleStatus> {
    const rules = await this.rules();
    const found = rules.find((each) => each.id === id);
    if (found !== undefined) return found;
    const known =
      rules.length === 0 ? 'there are no rules' : `the rules are ${rules.map((each) => each.id).join(', ')}`;
    throw new ControlError(404, `Unknown rule ${id}; ${known}`, 'id');
  }

  /** Deletes a rule, and lets the requests that it delays or holds continue. Returns its final state. */
  async deleteRule(id: number): Promise<RuleStatus> {
    const rule = await this.rule(id);
    this.#host.engine.remove(id);
    await this.#host.sync();
    return rule;
  }

  /** Deletes all rules. */
  async deleteRules(): Promise<void> {
    this.#host.engine.clear();
    await this.#host.sync();
  }

  /**
   * Lets the requests that a rule holds continue.
   *
   * @param id The rule's ID.
   * @param request The ID of one held request. Default: all.
   * @returns The number of released requests.
   */
  async release(id: number, request?: number): Promise<number> {
    await this.rule(id);
    return this.#host.engine.release({ rule: id, request });
  }

  /**
   * Lists the latest client requests, oldest first.
   *
   * @param filter Only requests with an ID above `after`, and only those of `api`.
   */
  async requests(filter: { after?: number | undefined; api?: string | undefined } = {}): Promise<LoggedRequest[]> {
    await this.#host.sync();
    const { engine } = this.#host;
    const requests = engine.requests(filter.after);
    if (engine.interest.recording === 'off') {
      throw new ControlError(409, 'The request log is off; pass controlPort: 0 to startBroker or startCluster');
    }
    return requests.filter(({ api }) => (filter.api ?? api) === api);
  }

  /** Lists the brokers and their states. */
  brokers(): Promise<BrokerStatus[]> {
    return this.#host.brokers();
  }

  /** Kills, pauses, isolates or restarts a broker. Returns its new state. */
  async act(broker: BrokerOrId, action: BrokerAction): Promise<BrokerStatus> {
    const id = brokerIdOf(broker);
    if (!BROKER_ACTIONS.includes(action)) {
      throw new ControlError(400, `"action" must be one of ${BROKER_ACTIONS.join(', ')}; got "${action}"`, 'action');
    }
    await this.#broker(id, 404, 'id');
    await this.#host.act(id, action);
    return this.#broker(id, 404, 'id');
  }

  /** Stalls the traffic between two brokers until `heal`. Clients can still reach both. */
  async cut(one: BrokerOrId, other: BrokerOrId): Promise<void> {
    const [a, b] = [brokerIdOf(one), brokerIdOf(other)];
    if (a === b) throw new ControlError(400, `"between" must name two different brokers; got ${a} twice`, 'between');
    if (this.#host.cut === undefined) throw unsupportedByProxy('cut the link between two brokers');
    for (const id of [a, b]) await this.#broker(id, 400, 'between');
    await this.#host.cut(a, b);
  }

  /** Ends all cuts and isolations. Stalled traffic continues in order. */
  heal(): Promise<void> {
    return this.#host.heal();
  }

  /** Deletes all rules, heals the network, resumes paused brokers and starts stopped ones. Data is kept. */
  async reset(): Promise<void> {
    await this.deleteRules();
    await this.heal();
    await this.#host.revive();
  }

  /** Lists the leader, replicas and ISR of each partition of a topic. */
  partitions(topic: string): Promise<PartitionStatus[]> {
    return this.#withAdmin((admin) => partitionsOf(admin, topic));
  }

  /**
   * Moves the leadership of a partition, and waits for the election.
   *
   * @param broker The new leader. Default: another member of the ISR, or else another broker.
   */
  moveLeader(topic: string, partition: number, broker?: BrokerOrId): Promise<PartitionStatus> {
    return this.#withAdmin((admin) => moveLeader(admin, topic, partition, broker && brokerIdOf(broker)));
  }

  /** Lists the groups. */
  groups(): Promise<readonly GroupListing[]> {
    return this.#withAdmin((admin) => admin.listGroups());
  }

  /** Describes a group and its members. */
  group(groupId: string): Promise<GroupDescription> {
    return this.#withAdmin((admin) => groupOf(admin, groupId));
  }

  /**
   * Removes members from a group as if their sessions had expired. This forces a rebalance.
   *
   * @param member A member ID, `group.instance.id` or client ID. Default: all members.
   * @returns The IDs of the evicted members.
   */
  evict(groupId: string, member?: string): Promise<string[]> {
    return this.#withAdmin((admin) => evict(admin, groupId, member));
  }

  async #broker(id: number, status: number, field: string): Promise<BrokerStatus> {
    const brokers = await this.brokers();
    const found = brokers.find((each) => each.id === id);
    if (found !== undefined) return found;
    const ids = brokers.map((each) => each.id).join(', ');
    throw new ControlError(status, `Unknown broker ${id}; the brokers are ${ids}`, field);
  }

  async #withAdmin<T>(action: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = this.#host.admin();
    try {
      return await action(admin);
    } finally {
      await admin.close();
    }
  }
}
