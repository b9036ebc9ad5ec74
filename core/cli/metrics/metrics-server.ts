/** Serves broker metrics to Prometheus at `/metrics`. On a loopback address it accepts only loopback Host headers. */
import { createRequire } from 'node:module';
import type { Broker } from '../../broker/broker.ts';
import { type Metric, PROMETHEUS_TYPE, prometheusText } from '../../broker/telemetry/prometheus-text.ts';
import { addressText } from '../../ports/address.ts';
import { isLoopback, isLoopbackName } from '../../ports/loopback.ts';
import type { RealPorts } from '../../ports/real/ports.ts';

/** Resolves to the URL. Rejects if the port is in use. */
export function serveMetrics(
  broker: Broker,
  { network }: RealPorts,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<string> {
  // An import would be hoisted to the top of the start image. It also loads fetch, and would add a third to every
  // broker's module load time.
  const { createServer } = createRequire(import.meta.url)('node:http') as typeof import('node:http');
  const server = createServer((request, response) => {
    const answer = (status: number, type: string, body: string): void => {
      response.writeHead(status, { 'content-type': type, 'x-content-type-options': 'nosniff' });
      response.end(request.method === 'HEAD' ? undefined : body);
    };
    if (isLoopback(host) && !isLoopbackName(request.headers.host ?? ''))
      return answer(403, 'text/plain', 'The Host header must be localhost\n');
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return answer(405, 'text/plain', 'Method not allowed: use GET or HEAD\n');
    if (request.url?.split('?')[0] !== '/metrics') return answer(404, 'text/plain', 'Not found: use /metrics\n');
    answer(200, PROMETHEUS_TYPE, broker.prometheusMetrics() + prometheusText(processMetrics(network.metrics)));
  });
  // The metrics server must not keep the process alive.
  server.unref();
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => {
      const address = server.address();
      const bound = typeof address === 'object' && address !== null ? address.port : port;
      resolve(`http://${addressText({ host, port: bound })}/metrics`);
    });
  });
}

/** Uses the metric names of the official Prometheus clients. */
function processMetrics(network: RealPorts['network']['metrics']): Metric[] {
  const { user, system } = process.cpuUsage();
  const single = (type: Metric['type'], name: string, help: string, value: number): Metric => ({
    name,
    type,
    help,
    values: [[{}, value]],
  });
  return [
    single('counter', 'process_cpu_seconds_total', 'Total user and system CPU time in seconds.', (user + system) / 1e6),
    single('gauge', 'process_resident_memory_bytes', 'Memory.', process.memoryUsage.rss()),
    single(
      'gauge',
      'process_start_time_seconds',
      'Start time of the process in seconds since the epoch.',
      Date.now() / 1000 - process.uptime(),
    ),
    {
      name: 'mqlab_network_sent_bytes_total',
      type: 'counter',
      help: 'Bytes sent from memory, by sendfile, or copied from files.',
      values: [
        [{ way: 'memory' }, network.bytesSentFromMemory],
        [{ way: 'sendfile' }, network.bytesSentBySendfile],
        [{ way: 'copy' }, network.bytesSentByCopy],
      ],
    },
    single('counter', 'mqlab_network_received_bytes_total', 'Bytes received.', network.bytesReceived),
  ];
}
