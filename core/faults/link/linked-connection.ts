/**
 * A connection whose two directions can be cut or slowed.
 *
 * Invariants:
 * - Bytes pass unchanged and in order, or the connection closes. The end of the stream follows the last byte.
 * - During a cut nothing is read, so data waits in the kernel's buffers as on a dead link.
 * - Without a fault, bytes are neither copied nor queued.
 */
import type { Clock } from '../../ports/clock.ts';
import {
  type Address,
  type Connection,
  type ConnectionReceiver,
  type NetworkError,
  type Part,
  relay,
} from '../../ports/network.ts';
import { joinParts } from '../frames.ts';
import { Lane, type LaneSpeed } from './lane.ts';

/** Reading stops while more than this is delayed. Senders see the other direction in `queuedBytes`. */
const INCOMING_BYTES_MAX = 256 * 1024;

type Way = 'incoming' | 'outgoing';

interface LinkOwner {
  /** Asked before bytes pass. If it returns true, they are lost and the connection closes. */
  loses(way: Way): boolean;
  onClosed(): void;
}

export class LinkedConnection implements Connection {
  readonly remote: Address;
  readonly local: Address;
  private readonly clock: Clock;
  private readonly inner: Connection;
  private readonly owner: LinkOwner;
  private readonly incoming: Lane;
  private readonly outgoing: Lane;
  private receiver: ConnectionReceiver | null = null;
  private state: 'open' | 'ending' | 'ended' | 'closed' = 'open';
  private isPaused = false;
  private isIncomingCut = false;
  private isFlowing = false;
  /** Set once the inner connection has closed. Delayed bytes may still be on their way. */
  private closedWith: { readonly error: NetworkError | undefined } | null = null;

  constructor(clock: Clock, inner: Connection, owner: LinkOwner) {
    this.remote = inner.remote;
    this.local = inner.local;
    this.clock = clock;
    this.inner = inner;
    this.owner = owner;
    const flow = (): void => this.flow();
    this.incoming = new Lane(clock, (chunk) => this.receiver!.onData(chunk), flow);
    this.outgoing = new Lane(clock, (chunk) => inner.send([chunk]), flow);
  }

  get queuedBytes(): number {
    return this.inner.queuedBytes + this.outgoing.queuedBytes;
  }

  setFaults(cut: Readonly<Record<Way, boolean>>, speed: LaneSpeed): void {
    this.isIncomingCut = cut.incoming;
    this.outgoing.isBlocked = cut.outgoing;
    this.incoming.speed = speed;
    this.outgoing.speed = speed;
    this.flow();
  }

  start(receiver: ConnectionReceiver): void {
    this.receiver = receiver;
    this.inner.start({
      onData: (chunk) => {
        if (this.state !== 'open') return;
        if (this.owner.loses('incoming')) return this.destroy();
        if (this.incoming.isClear) return receiver.onData(chunk);
        this.incoming.push(Buffer.from(chunk));
        this.flow();
      },
      onDrain: () => {
        if (this.outgoing.isEmpty) receiver.onDrain?.();
      },
      onClose: (error) => {
        this.closedWith = { error };
        this.outgoing.discard();
        this.flow();
      },
    });
  }

  send(parts: readonly Part[]): void {
    if (!this.maySend()) return;
    if (this.outgoing.isClear) return this.inner.send(parts);
    this.outgoing.push(joinParts(parts));
    this.outgoing.flow();
  }

  relay(bytes: Uint8Array): void {
    if (!this.outgoing.isClear) return this.send([bytes]);
    if (this.maySend()) relay(this.inner, bytes);
  }

  pause(): void {
    this.isPaused = true;
    this.flow();
  }

  resume(): void {
    this.isPaused = false;
    this.flow();
  }

  end(): void {
    if (this.state !== 'open') return;
    this.state = 'ending';
    this.incoming.discard();
    this.clock.defer(() => this.flow());
  }

  destroy(): void {
    if (this.state === 'closed') return;
    this.state = 'ended';
    this.incoming.discard();
    this.outgoing.discard();
    this.inner.destroy();
    this.clock.defer(() => this.flow());
  }

  private maySend(): boolean {
    if (this.state === 'open' && this.closedWith === null && this.owner.loses('outgoing')) this.destroy();
    return this.state === 'open' && this.closedWith === null;
  }

  /** Delivers what is due in both directions, and pauses, resumes or ends the inner connection. */
  private flow(): void {
    const { inner, incoming, outgoing } = this;
    incoming.isBlocked = this.isPaused || this.isIncomingCut;
    // The receiver may pause or resume from within a delivery.
    if (this.isFlowing || this.state === 'closed') return;
    this.isFlowing = true;
    const hadOutgoing = !outgoing.isEmpty;
    outgoing.flow();
    if (hadOutgoing && this.queuedBytes === 0 && this.state === 'open') this.receiver?.onDrain?.();
    incoming.flow();
    this.isFlowing = false;
    if (this.closedWith !== null && incoming.isEmpty) {
      this.state = 'closed';
      this.owner.onClosed();
      this.receiver!.onClose(this.closedWith.error);
    } else if (this.state === 'ending' && outgoing.isEmpty && !outgoing.isBlocked) {
      this.state = 'ended';
      inner.end();
    } else if (this.state !== 'ended') {
      if (incoming.isBlocked || incoming.queuedBytes > INCOMING_BYTES_MAX) inner.pause();
      else inner.resume();
    }
  }
}
