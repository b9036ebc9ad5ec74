import { request } from 'node:http';
import { expect, test } from 'vitest';
import { Broker } from '../../broker/broker.ts';
import { brokerConfig } from '../../broker/config/testing.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { scratchDirectory } from '../../ports/real/scratch-directory.ts';
import { metricsAddress } from './metrics-address.ts';
import { serveMetrics } from './metrics-server.ts';

test('--metrics accepts PORT or HOST:PORT, and rejects anything else', () => {
  expect(metricsAddress('--metrics', '9404')).toEqual({ host: '127.0.0.1', port: 9404 });
  expect(metricsAddress('--metrics', '0.0.0.0:1')).toEqual({ host: '0.0.0.0', port: 1 });
  expect(metricsAddress('--metrics', '[::1]:2')).toEqual({ host: '::1', port: 2 });
  for (const text of ['', 'a', '1:', ':1', '70000', 'a b:1'])
    expect(() => metricsAddress('--metrics', text), text).toThrow(/--metrics/);
});

test('the metrics endpoint serves Prometheus metrics, and returns 404 for other paths and 403 for an unknown Host header', async () => {
  const ports = realPorts();
  const config = brokerConfig({ listeners: 'PLAINTEXT://127.0.0.1:0', 'log.dirs': scratchDirectory('test') });
  const broker = new Broker({ ports, config });
  await broker.start();
  const url = new URL(await serveMetrics(broker, ports, { host: '127.0.0.1', port: 0 }));
  const statusOf = (path: string, host = url.host): Promise<number> =>
    new Promise((resolve) => {
      request(new URL(path, url), { headers: { host } }, (response) => resolve(response.resume().statusCode!)).end();
    });
  const text = await (await fetch(url)).text();
  expect(text).toMatch(/^kafka_controller_kafkacontroller_activecontrollercount 1$/m);
  expect(text).toMatch(/^process_resident_memory_bytes \d+$/m);
  expect([await statusOf('/'), await statusOf('/metrics', 'elsewhere.example')]).toEqual([404, 403]);
  await broker.shutdown();
});
