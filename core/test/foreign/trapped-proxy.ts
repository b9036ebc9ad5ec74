/**
 * `node trapped-proxy.ts BROKER_PORT` runs the fault proxy for the third-party client tests.
 *
 * The broker advertises a trap: a listener of the harness that counts connections. Only this proxy knows the broker's
 * real port. A client that learns an address which the proxy did not rewrite therefore connects to the trap.
 */
import { KafkaProxy } from '../../faults/proxy/kafka-proxy.ts';
import { addressText } from '../../ports/address.ts';
import type { Network } from '../../ports/network.ts';
import { realPorts } from '../../ports/real/ports.ts';

const ports = realPorts();
const broker = { host: '127.0.0.1', port: Number(process.argv[2]) };
const network: Network = { ...ports.network, connect: (_, timeoutMs) => ports.network.connect(broker, timeoutMs) };
const proxy = await KafkaProxy.start({
  ports,
  clusterPorts: { clock: ports.clock, network },
  bootstrap: [broker],
  onLog: (message) => console.error(`proxy: ${message}`),
});
process.stdin.resume().on('close', () => process.exit(0));
console.log(`ready ${addressText(proxy.brokers()[0]!.address)}`);
