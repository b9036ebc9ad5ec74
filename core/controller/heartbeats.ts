import type { ClusterImage } from './image.ts';

/**
 * Broker sessions: when the active controller last heard from each broker, and its metadata offset. This is soft state
 * and is not in the log (KIP-631).
 *
 * A new controller gives every broker a full session. The exception is a broker on the previous controller's node. This
 * node followed it, so it knows when that node went silent. Kafka gives that broker a full session too.
 *
 * Invariant: a broker that was heard from within the session timeout is not fenced. A session blocks a new registration
 * (`hasSession`) only if the broker was heard from in this controller's term. Otherwise a restarting combined node
 * would be locked out by its previous incarnation.
 */
export interface FormerController {
  readonly nodeId: number;
  /** When this node last heard from it, on the monotonic clock. */
  readonly heardMs: number;
}

/**
 * The least fraction of a session that the previous controller's broker gets. It may be alive and looking for the new
 * controller.
 */
const FORMER_SHARE_MIN = 1 / 3;

interface Session {
  readonly brokerEpoch: number;
  /** On the monotonic clock. */
  lastContactMs: number;
  wasHeard: boolean;
  /** The last metadata offset that the broker has applied, or −1 if unknown. */
  metadataOffset: number;
  /** The broker may shut down once all active brokers have applied this offset. Null if not requested or unknown. */
  shutdownOffset: number | null;
}

export class Heartbeats {
  private readonly sessionTimeoutMs: number;
  private readonly sessions = new Map<number, Session>();

  constructor(sessionTimeoutMs: number) {
    this.sessionTimeoutMs = sessionTimeoutMs;
  }

  activate(image: ClusterImage, nowMs: number, former: FormerController | null): void {
    this.sessions.clear();
    for (const { brokerId, brokerEpoch } of image.brokers.values()) {
      const session = newSession(brokerEpoch, nowMs);
      this.sessions.set(brokerId, session);
      if (brokerId === former?.nodeId) {
        const latestMs = nowMs - this.sessionTimeoutMs * (1 - FORMER_SHARE_MIN);
        session.lastContactMs = Math.min(nowMs, Math.max(former.heardMs, latestMs));
      }
    }
  }

  /** Records a registration or heartbeat of the registered incarnation. */
  heard(brokerId: number, brokerEpoch: number, nowMs: number): void {
    const known = this.sessions.get(brokerId);
    const session = known?.brokerEpoch === brokerEpoch ? known : newSession(brokerEpoch, nowMs);
    this.sessions.set(brokerId, session);
    session.lastContactMs = nowMs;
    session.wasHeard = true;
  }

  applied(brokerId: number, metadataOffset: number): void {
    const session = this.sessions.get(brokerId);
    if (session !== undefined) session.metadataOffset = metadataOffset;
  }

  /** Ends the session, so that a new incarnation can register immediately. */
  forget(brokerId: number): void {
    this.sessions.delete(brokerId);
  }

  hasSession(brokerId: number, nowMs: number): boolean {
    const session = this.sessions.get(brokerId);
    return session?.wasHeard === true && nowMs < session.lastContactMs + this.sessionTimeoutMs;
  }

  /** Renews all sessions after this controller was paused. */
  renewAll(nowMs: number): void {
    for (const session of this.sessions.values()) session.lastContactMs = nowMs;
  }

  /** The lowest id of an unfenced broker whose session has expired, or null. */
  silentBroker(image: ClusterImage, nowMs: number): number | null {
    for (const { brokerId } of image.liveBrokers()) {
      const session = this.sessionOf(image, brokerId, nowMs);
      if (nowMs >= session.lastContactMs + this.sessionTimeoutMs) return brokerId;
    }
    return null;
  }

  /** When the next session of an unfenced broker expires, on the monotonic clock. */
  nextExpiryMs(image: ClusterImage, nowMs: number): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { brokerId } of image.liveBrokers()) {
      next = Math.min(next, this.sessionOf(image, brokerId, nowMs).lastContactMs + this.sessionTimeoutMs);
    }
    return next;
  }

  shutdownOffset(brokerId: number): number | null {
    return this.sessions.get(brokerId)?.shutdownOffset ?? null;
  }

  setShutdownOffset(brokerId: number, offset: number): void {
    const session = this.sessions.get(brokerId);
    if (session !== undefined) session.shutdownOffset = offset;
  }

  /** The lowest metadata offset that all active brokers have applied. */
  lowestActiveOffset(image: ClusterImage): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { brokerId } of image.liveBrokers()) {
      if (!image.isActive(brokerId)) continue;
      lowest = Math.min(lowest, this.sessions.get(brokerId)?.metadataOffset ?? -1);
    }
    return lowest;
  }

  /** A registered broker without a session gets a full one. */
  private sessionOf(image: ClusterImage, brokerId: number, nowMs: number): Session {
    const known = this.sessions.get(brokerId);
    if (known !== undefined) return known;
    const session = newSession(image.brokers.get(brokerId)!.brokerEpoch, nowMs);
    this.sessions.set(brokerId, session);
    return session;
  }
}

function newSession(brokerEpoch: number, nowMs: number): Session {
  return { brokerEpoch, lastContactMs: nowMs, wasHeard: false, metadataOffset: -1, shutdownOffset: null };
}
