/**
 * Byte-level faults on the links between one party and the brokers: cut, slow, lose a response, reset.
 *
 * Invariant: a fault also applies to connections that open later, until it is healed.
 */
import type { Clock } from '../../ports/clock.ts';
import type { Connection } from '../../ports/network.ts';
import { FULL_SPEED, type LaneSpeed } from './lane.ts';
import { LinkedConnection } from './linked-connection.ts';

export type LinkDirection = 'both' | 'to-broker' | 'to-app';

/** Identifies a broker: its node id or its address. */
type LinkKey = number | string;

interface Attachment {
  /** Who is at the other end of the connection. */
  readonly peer: 'app' | 'broker';
  key: LinkKey | null;
}

export class Links {
  private readonly clock: Clock;
  private readonly attached = new Map<LinkedConnection, Attachment>();
  private cutOfAll: LinkDirection | null = null;
  /** Overrides `cutOfAll` for single brokers. */
  private readonly cuts = new Map<LinkKey, LinkDirection | null>();
  private speed = FULL_SPEED;
  private onDropped: (() => void) | null = null;
  private isDead = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get connections(): number {
    return this.attached.size;
  }

  get isKilled(): boolean {
    return this.isDead;
  }

  /** Returns the connection to use in place of `connection`, which must not have been started. */
  attach(connection: Connection, peer: Attachment['peer'], key: LinkKey | null = null): LinkedConnection {
    const responses = peer === 'app' ? 'outgoing' : 'incoming';
    const linked: LinkedConnection = new LinkedConnection(this.clock, connection, {
      loses: (way) => {
        const { onDropped } = this;
        if (onDropped === null || way !== responses) return false;
        this.onDropped = null;
        onDropped();
        return true;
      },
      onClosed: () => this.attached.delete(linked),
    });
    this.attached.set(linked, { peer, key });
    this.apply(linked);
    if (this.isDead) linked.destroy();
    return linked;
  }

  /** Sets the broker of a connection that was attached before it was known. */
  assign(connection: LinkedConnection, key: LinkKey): void {
    const attachment = this.attached.get(connection);
    if (attachment === undefined) return;
    attachment.key = key;
    this.apply(connection);
  }

  /** Blocks the link to one broker, or to all. Connections stay open, and no byte is lost. */
  cut(direction: LinkDirection, key: LinkKey | null = null): void {
    const added = (cut: LinkDirection | null): LinkDirection => ((cut ?? direction) === direction ? direction : 'both');
    if (key === null) this.cutOfAll = added(this.cutOfAll);
    for (const each of key === null ? this.cuts.keys() : [key]) this.cuts.set(each, added(this.cutOf(each)));
    this.applyToAll();
  }

  isCut(key: LinkKey): boolean {
    return this.cutOf(key) !== null;
  }

  /** Slows both directions of every link. */
  slow(speed: Partial<LaneSpeed>): void {
    this.speed = { ...FULL_SPEED, ...speed };
    this.applyToAll();
  }

  /** Ends the cut of one broker, or every fault except `kill`. */
  heal(key: LinkKey | null = null): void {
    if (key === null) {
      this.cutOfAll = null;
      this.cuts.clear();
      this.speed = FULL_SPEED;
      this.onDropped = null;
    } else this.cuts.set(key, null);
    this.applyToAll();
  }

  /** Drops the next bytes from any broker and closes their connection. Their request may have been sent already. */
  dropNextResponse(onDropped: () => void = () => {}): void {
    this.onDropped = onDropped;
  }

  /** Cancels `dropNextResponse`. */
  keepNextResponse(): void {
    this.onDropped = null;
  }

  /** Closes all connections. New ones are accepted. */
  breakAll(): void {
    for (const connection of this.attached.keys()) connection.destroy();
  }

  /** Closes all connections, and every new one. */
  kill(): void {
    this.isDead = true;
    this.breakAll();
  }

  private applyToAll(): void {
    for (const connection of [...this.attached.keys()]) this.apply(connection);
  }

  private apply(connection: LinkedConnection): void {
    const attachment = this.attached.get(connection);
    if (attachment === undefined) return;
    const cut = this.cutOf(attachment.key);
    const toBroker = cut === 'both' || cut === 'to-broker';
    const toApp = cut === 'both' || cut === 'to-app';
    const [incoming, outgoing] = attachment.peer === 'app' ? [toBroker, toApp] : [toApp, toBroker];
    connection.setFaults({ incoming, outgoing }, this.speed);
  }

  private cutOf(key: LinkKey | null): LinkDirection | null {
    return key !== null && this.cuts.has(key) ? this.cuts.get(key)! : this.cutOfAll;
  }
}
