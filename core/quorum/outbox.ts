/**
 * The outgoing requests of a role. At most one is in flight per peer, and failures are retried with exponential
 * backoff.
 */
interface Peer {
  /** The id of the in-flight request, or null. */
  openId: number | null;
  failures: number;
  dueMs: number;
}

const FAILURES_MAX = 6;

export class Outbox {
  private readonly peers = new Map<number, Peer>();

  /** The first requests are due immediately. */
  constructor(nodeIds: readonly number[], nowMs: number) {
    for (const id of nodeIds) this.add(id, nowMs);
  }

  add(nodeId: number, nowMs: number): void {
    this.peers.set(nodeId, { openId: null, failures: 0, dueMs: nowMs });
  }

  get isEmpty(): boolean {
    return this.peers.size === 0;
  }

  /** Peers for which a request is due. */
  due(nowMs: number): number[] {
    const ids: number[] = [];
    for (const [id, { openId, dueMs }] of this.peers) if (openId === null && dueMs <= nowMs) ids.push(id);
    return ids;
  }

  sent(nodeId: number, requestId: number): void {
    this.peers.get(nodeId)!.openId = requestId;
  }

  /** The next request is due at `dueMs`. */
  succeeded(nodeId: number, requestId: number, dueMs: number): void {
    const peer = this.peers.get(nodeId);
    if (peer?.openId !== requestId) return;
    peer.openId = null;
    peer.failures = 0;
    peer.dueMs = dueMs;
  }

  failed(nodeId: number, requestId: number, nowMs: number, backoffMs: number): void {
    const peer = this.peers.get(nodeId);
    if (peer?.openId !== requestId) return;
    peer.openId = null;
    peer.dueMs = nowMs + backoffMs * 2 ** peer.failures;
    peer.failures = Math.min(peer.failures + 1, FAILURES_MAX);
  }

  postpone(nodeId: number, dueMs: number): void {
    this.peers.get(nodeId)!.dueMs = dueMs;
  }

  /** No more requests to this peer. */
  remove(nodeId: number): void {
    this.peers.delete(nodeId);
  }

  get nextDueMs(): number {
    let dueMs = Number.POSITIVE_INFINITY;
    for (const peer of this.peers.values()) if (peer.openId === null) dueMs = Math.min(dueMs, peer.dueMs);
    return dueMs;
  }
}
