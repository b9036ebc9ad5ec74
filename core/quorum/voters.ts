import type { Address } from '../ports/network.ts';

/** A member of the quorum, from controller.quorum.voters. */
export interface Voter {
  readonly nodeId: number;
  /** Null for a sole voter without a controller listener. */
  readonly address: Address | null;
}

/** The static voter set (kraft.version 0). */
export class VoterSet {
  readonly ids: readonly number[];
  /** The size of a majority. */
  readonly majority: number;
  private readonly byId: ReadonlyMap<number, Voter>;

  constructor(voters: readonly Voter[]) {
    if (voters.length === 0) throw new Error('a quorum requires at least one voter');
    this.ids = voters.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    this.byId = new Map(voters.map((voter) => [voter.nodeId, voter]));
    if (this.byId.size !== voters.length) throw new Error(`duplicate voter ids: ${this.ids.join(', ')}`);
    this.majority = Math.floor(voters.length / 2) + 1;
  }

  has(nodeId: number): boolean {
    return this.byId.has(nodeId);
  }

  addressOf(nodeId: number): Address | null {
    return this.byId.get(nodeId)?.address ?? null;
  }

  except(nodeId: number): number[] {
    return this.ids.filter((id) => id !== nodeId);
  }
}
