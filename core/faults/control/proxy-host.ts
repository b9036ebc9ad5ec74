/** The control API's view of a proxy. The brokers belong to someone else, so only their traffic can be affected. */
import type { Admin } from '../../client/admin/admin.ts';
import { addressText } from '../../ports/address.ts';
import type { KafkaProxy } from '../proxy/kafka-proxy.ts';
import { type FaultHost, unsupportedByProxy } from './fault-host.ts';

/** `admin` creates a client that connects to the cluster directly. */
export function proxyHost(proxy: KafkaProxy, admin: () => Admin): FaultHost {
  return {
    engine: proxy.engine,
    hasCredentials: proxy.hasCredentials,
    admin,
    brokers: async () =>
      proxy.brokers().map(({ nodeId, address, isLive, isCut }) => ({
        id: nodeId,
        address: addressText(address),
        state: isLive ? 'running' : 'stopped',
        pid: null,
        isolated: isCut,
        cutFrom: [],
      })),
    act: async (id, action) => {
      if (action === 'isolate') proxy.cut(id);
      else if (action === 'heal') proxy.heal(id);
      else throw unsupportedByProxy(`${action.replace('-', ' ').replace('shutdown', 'shut down')} a broker`);
    },
    heal: async () => proxy.heal(),
    revive: async () => {},
    sync: async () => {},
  };
}
