import type { Address } from '../ports/network.ts';

/** A controller listener, as other nodes reach it. */
export interface VoterListener extends Address {
  readonly name: string;
}

/** A member of the quorum, from controller.quorum.voters or from a VotersRecord (KIP-853). */
export interface Voter {
  readonly nodeId: number;
  /** Null for a sole voter without a controller listener. */
  readonly address: Address | null;
  /** The id of its metadata log directory. A static voter has none, and is a voter on any disk. */
  readonly directoryId?: string;
  /** The first is at `address`. A static voter has none. */
  readonly listeners?: readonly VoterListener[];
}

/** A voter of a dynamic quorum. */
export function dynamicVoter(nodeId: number, directoryId: string, listeners: readonly VoterListener[]): Voter {
  const [first] = listeners;
  return { nodeId, directoryId, listeners, address: first ? { host: first.host, port: first.port } : null };
}

/** An immutable set of voters. It is empty on a node that has not fetched a VotersRecord yet. */
export class VoterSet {
  /** In ascending order of id. */
  readonly all: readonly Voter[];
  readonly ids: readonly number[];
  /** The size of a majority. */
  readonly majority: number;
  private readonly byId: ReadonlyMap<number, Voter>;

  constructor(voters: readonly Voter[]) {
    this.all = [...voters].sort((a, b) => a.nodeId - b.nodeId);
    this.ids = this.all.map(({ nodeId }) => nodeId);
    this.byId = new Map(voters.map((voter) => [voter.nodeId, voter]));
    if (this.byId.size !== voters.length) throw new Error(`duplicate voter ids: ${this.ids.join(', ')}`);
    this.majority = Math.floor(voters.length / 2) + 1;
  }

  has(nodeId: number): boolean {
    return this.byId.has(nodeId);
  }

  get(nodeId: number): Voter | undefined {
    return this.byId.get(nodeId);
  }

  /** A node that has lost its disk has a new directory id, and is no longer the voter that it was. */
  isVoter(nodeId: number, directoryId: string | undefined): boolean {
    const voter = this.byId.get(nodeId);
    return voter !== undefined && (voter.directoryId === undefined || voter.directoryId === directoryId);
  }

  addressOf(nodeId: number, listenerName?: string): Address | null {
    const voter = this.byId.get(nodeId);
    const listener = voter?.listeners?.find(({ name }) => name === listenerName);
    return listener === undefined ? (voter?.address ?? null) : { host: listener.host, port: listener.port };
  }

  except(nodeId: number): number[] {
    return this.ids.filter((id) => id !== nodeId);
  }

  /** Adds the voter, or replaces the one with its id. */
  with(voter: Voter): VoterSet {
    return new VoterSet([...this.without(voter.nodeId).all, voter]);
  }

  without(nodeId: number): VoterSet {
    return new VoterSet(this.all.filter((voter) => voter.nodeId !== nodeId));
  }
}
