/**
 * Decides which messages a failure of a dependency may have hit, for one instance. Only their dead letters
 * are excused. If the wire does not show whose call failed, it counts for every message that the instance has by then.
 */
import type { Message } from './messages.ts';

/** The part of the conversation that it needs. */
interface Run {
  readonly batch: ReadonlySet<Message>;
  readonly traits: { readonly consumers: ReadonlySet<string>; readonly batchingServices: Set<string> };
  noteFailedCall(messages: readonly Message[]): void;
}

export class Excuses {
  readonly #conversation: Run;
  readonly #service: string;
  /** The messages that have reached it since the last failure without an owner. */
  readonly #received = new Set<Message>();
  readonly #transactions = new Map<unknown, Set<Message>>();
  /** The dependencies to which its calls may fail without reaching the proxy. */
  readonly #unreachable = new Set<string>();
  #staleConnections = 0;
  #sharesCalls = false;

  constructor(conversation: Run, service: string) {
    this.#conversation = conversation;
    this.#service = service;
  }

  get sharesTransactions(): boolean {
    return this.#conversation.traits.batchingServices.has(this.#service);
  }

  /** The failures of one run excuse nothing in the next. */
  beginRun(): void {
    this.#received.clear();
    this.#transactions.clear();
    this.#unreachable.clear();
    this.#staleConnections = 0;
  }

  onReceived(messages: readonly Message[]): void {
    for (const message of messages) this.#received.add(message);
    if (this.#unreachable.size > 0) this.#excuseAll();
  }

  /** @param transaction Identifies the open transaction of the call, if it has one. */
  onCall(messages: readonly Message[], transaction?: unknown): void {
    this.onReceived(messages);
    this.#sharesCalls ||= messages.length > 1;
    if (transaction === undefined) return;
    const members = this.#transactions.get(transaction) ?? new Set();
    for (const message of messages) members.add(message);
    this.#transactions.set(transaction, members);
    if (members.size > 1) this.#conversation.traits.batchingServices.add(this.#service);
  }

  membersOf(transaction: unknown): Message[] {
    return [...(this.#transactions.get(transaction) ?? [])];
  }

  onTransactionEnd(transaction: unknown): void {
    this.#transactions.delete(transaction);
  }

  /** @param owners Empty if they are unknown. */
  onFailure(owners: readonly Message[]): void {
    if (owners.length === 0) return this.#excuseAll();
    this.#conversation.noteFailedCall(owners);
    // The transaction of a batch, in any dependency, also fails the messages that it has yet to reach.
    const isOpen = [...this.#transactions.values()].some((members) => owners.some((each) => members.has(each)));
    if (isOpen && this.sharesTransactions) this.#excuseAll();
  }

  /** Until the next success, its client may reject calls without sending them. */
  onUnreachable(dependency: string): void {
    this.#unreachable.add(dependency);
    this.#excuseAll();
  }

  onSuccess(dependency: string): void {
    if (this.#unreachable.delete(dependency)) this.#excuseAll();
  }

  /** A pool may notice a closed connection only when it next uses it, which fails one call. */
  onStaleConnection(): void {
    this.#staleConnections++;
  }

  /** Whether an unseen failure explains a dead letter that has no other excuse. That uses up a stale connection. */
  claimUnseenFailure(): boolean {
    if (this.#unreachable.size > 0) return true;
    if (this.#staleConnections === 0) return false;
    this.#staleConnections--;
    if (this.#sharesCalls || this.sharesTransactions) this.#excuseAll();
    return true;
  }

  #excuseAll(): void {
    const { batch, traits } = this.#conversation;
    // Only a consumer is known to get its messages where mqlab sees it.
    const messages = [...(traits.consumers.has(this.#service) ? this.#received : batch)];
    this.#received.clear();
    if (messages.length > 0) this.#conversation.noteFailedCall(messages);
  }
}
