/**
 * The Kafka proxies in front of an external cluster: one that no fault affects, and one per application incarnation.
 *
 * Invariant: a proxy advertises only its own listeners, so a link fault affects all connections of one incarnation and
 * no others, whichever client library opened them.
 */
import { KafkaProxy, type KafkaProxyOptions } from '@mqlab/core/faults/proxy/kafka-proxy.ts';
import { addressText } from '@mqlab/core/ports/address.ts';
import { type Address, type Network, NetworkError } from '@mqlab/core/ports/network.ts';

/** `Target.app` is synchronous and listeners open asynchronously, so this many proxies are kept ready. */
const SPARES = 24;
/** A proxy opens the listeners of further brokers when a response names them. */
const BOOTSTRAP_BROKERS_MAX = 5;

export interface ExternalBroker {
  readonly id: number;
  readonly address: Address;
}

interface AppProxy {
  readonly proxy: KafkaProxy;
  /** Null if more applications started at once than proxies were ready. Only `network` then leads to the proxy. */
  readonly bootstrap: string | null;
  /** Also leads the addresses of the shared proxy to this one. */
  readonly network: Network;
}

export class ExternalProxies {
  readonly #options: KafkaProxyOptions;
  readonly #brokers: readonly ExternalBroker[];
  readonly #all: KafkaProxy[] = [];
  readonly #spares: { readonly proxy: KafkaProxy; readonly bootstrap: string }[] = [];
  #shared: readonly Address[] = [];
  #isClosed = false;

  private constructor(options: Omit<KafkaProxyOptions, 'bootstrap'>, brokers: readonly ExternalBroker[]) {
    this.#options = { ...options, bootstrap: brokers.map(({ address }) => address) };
    this.#brokers = brokers;
  }

  static async open(
    options: Omit<KafkaProxyOptions, 'bootstrap'>,
    brokers: readonly ExternalBroker[],
  ): Promise<ExternalProxies> {
    const proxies = new ExternalProxies(options, brokers);
    try {
      proxies.#shared = await listen(proxies.#create(), brokers);
      await Promise.all(Array.from({ length: SPARES }, () => proxies.#addSpare()));
    } catch (error) {
      await proxies.close();
      throw error;
    }
    return proxies;
  }

  /** The addresses of the proxy without faults, in the order of the brokers. */
  get shared(): readonly Address[] {
    return this.#shared;
  }

  /** Returns the proxy for a new incarnation. */
  take(): AppProxy {
    const { proxy, bootstrap } = this.#spares.pop() ?? { proxy: this.#create(), bootstrap: null };
    if (this.#isClosed) proxy.links.kill();
    // If this fails, a later incarnation has no bootstrap address, and reports that if it needs one.
    else this.#addSpare().catch(() => {});
    const { network } = this.#options.ports;
    const connect: Network['connect'] = async (address, timeoutMs) => {
      if (proxy.links.isKilled) throw new NetworkError('ECONNREFUSED', 'the application process is gone');
      const broker = this.#brokers[this.#shared.findIndex((each) => addressText(each) === addressText(address))];
      return network.connect(broker ? await proxy.addressFor(broker.id, broker.address) : address, timeoutMs);
    };
    return { proxy, bootstrap, network: { listen: (...args) => network.listen(...args), connect } };
  }

  /** No request reaches the cluster afterward. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#all.map((proxy) => proxy.close()));
  }

  #create(): KafkaProxy {
    const proxy = new KafkaProxy(this.#options);
    this.#all.push(proxy);
    return proxy;
  }

  async #addSpare(): Promise<void> {
    const proxy = this.#create();
    const addresses = await listen(proxy, this.#brokers.slice(0, BOOTSTRAP_BROKERS_MAX));
    this.#spares.push({ proxy, bootstrap: addresses.map(addressText).join(',') });
  }
}

function listen(proxy: KafkaProxy, brokers: readonly ExternalBroker[]): Promise<Address[]> {
  return Promise.all(brokers.map(({ id, address }) => proxy.addressFor(id, address)));
}
