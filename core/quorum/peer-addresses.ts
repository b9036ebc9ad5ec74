import type { Address } from '../ports/network.ts';
import type { VotersEntry } from './voter-history.ts';
import type { VoterListener, VoterSet } from './voters.ts';

/**
 * Where the other members of the quorum listen. An address comes from the configuration, from the latest VotersRecord,
 * or from a message that names the leader. A new node knows only the bootstrap servers, but not their node ids.
 */
interface PeerAddressesOptions {
  readonly nodeId: number;
  readonly staticVoters: VoterSet;
  readonly bootstrapServers: readonly Address[];
  /** The first of controller.listener.names. */
  readonly listenerName: string;
  /** This node's controller listeners. The host is empty where the configuration names none. */
  readonly listeners: readonly VoterListener[];
  /** The host of such a listener, until this node is a voter. */
  readonly defaultHost: string;
  readonly latestVoters: () => VotersEntry | null;
  readonly epoch: () => number;
}

/** As in Kafka, the bootstrap servers have the ids −2, −3 and so on. */
const FIRST_BOOTSTRAP_ID = -2;

export class PeerAddresses {
  readonly bootstrapIds: readonly number[];
  private readonly options: PeerAddressesOptions;
  private leader: { readonly nodeId: number; readonly epoch: number; readonly address: Address } | null = null;

  constructor(options: PeerAddressesOptions) {
    this.options = options;
    this.bootstrapIds = options.bootstrapServers.map((_, index) => FIRST_BOOTSTRAP_ID - index);
  }

  /** This node's listeners. One that binds to all interfaces keeps the host under which the voter was added. */
  get own(): readonly VoterListener[] {
    const { nodeId, listeners, defaultHost, latestVoters } = this.options;
    const latest = latestVoters();
    const hostOf = (name: string): string =>
      (latest?.voters.addressOf(nodeId, name) ?? latest?.previous?.addressOf(nodeId, name))?.host ?? defaultHost;
    return listeners.map((each) => (each.host === '' ? { ...each, host: hostOf(each.name) } : each));
  }

  /** Returns null if the address is unknown. */
  addressOf(nodeId: number): Address | null {
    const { staticVoters, bootstrapServers, listenerName, latestVoters, epoch } = this.options;
    if (nodeId < 0) return bootstrapServers[FIRST_BOOTSTRAP_ID - nodeId] ?? null;
    const latest = latestVoters();
    const told = this.leader?.nodeId === nodeId ? this.leader : null;
    if (latest === null) return staticVoters.addressOf(nodeId) ?? told?.address ?? null;
    const own = nodeId === this.options.nodeId ? this.own[0] : undefined;
    if (own !== undefined) return { host: own.host, port: own.port };
    // A leader that has moved can be elected before a VotersRecord has its new address.
    if (told !== null && told.epoch >= epoch()) return told.address;
    return latest.voters.addressOf(nodeId, listenerName) ?? told?.address ?? null;
  }

  /** A message has named the leader of an epoch, with its listeners. */
  leaderAt(nodeId: number, epoch: number, listeners: readonly (Address & { readonly name?: string })[]): void {
    const found = listeners.find(({ name }) => name === this.options.listenerName) ?? listeners[0];
    if (found === undefined || nodeId < 0 || epoch < (this.leader?.epoch ?? 0)) return;
    this.leader = { nodeId, epoch, address: { host: found.host, port: found.port } };
  }
}
