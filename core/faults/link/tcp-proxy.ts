/**
 * A TCP proxy for one target, with the faults of `Links`. It knows no protocol, so it also serves between nodes.
 *
 * Invariant: bytes pass unchanged and in order, or the connection closes. Each side is paused while the other is slow.
 */
import { type Address, type Connection, type ConnectionReceiver, type Listener, relay } from '../../ports/network.ts';
import type { Ports } from '../../ports/ports.ts';
import { QUEUED_BYTES_MAX } from '../frames.ts';
import { Links } from './links.ts';

const CONNECT_MS_MAX = 10_000;

type ProxyPorts = Pick<Ports, 'clock' | 'network'>;

export class TcpProxy extends Links {
  private listener!: Listener;

  /** Listens on loopback. `target` need not listen yet. */
  static async open(target: Address, port = 0, ports?: ProxyPorts): Promise<TcpProxy> {
    const { clock, network } = ports ?? (await import('../../ports/real/ports.ts')).realPorts();
    const proxy = new TcpProxy(clock);
    proxy.listener = await network.listen({ host: '127.0.0.1', port }, (connection) => {
      if (proxy.isKilled) connection.destroy();
      else join(proxy.attach(connection, 'app'), network.connect(target, CONNECT_MS_MAX));
    });
    return proxy;
  }

  get port(): number {
    return this.listener.address.port;
  }

  close(): Promise<void> {
    this.kill();
    return this.listener.close();
  }
}

function join(app: Connection, connecting: Promise<Connection>): void {
  let toTarget: ConnectionReceiver | null = null;
  let isClosed = false;
  app.pause();
  app.start({
    onData: (chunk) => toTarget!.onData(chunk),
    onDrain: () => toTarget?.onDrain?.(),
    onClose: (error) => {
      isClosed = true;
      toTarget?.onClose(error);
    },
  });
  connecting.then(
    (target) => {
      toTarget = forwarder(app, target);
      target.start(forwarder(target, app));
      if (isClosed) target.destroy();
      else app.resume();
    },
    () => app.destroy(),
  );
}

/** Returns the receiver for `from`. */
function forwarder(from: Connection, to: Connection): ConnectionReceiver {
  return {
    onData: (chunk) => {
      relay(to, chunk);
      if (to.queuedBytes > QUEUED_BYTES_MAX) from.pause();
    },
    onDrain: () => to.resume(),
    onClose: (error) => (error === undefined ? to.end() : to.destroy()),
  };
}
