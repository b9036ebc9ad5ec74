import { expect, test } from 'vitest';
import { BrokerConfig } from './broker-config.ts';
import { isStandalone, namesOnlyItself } from './quorum-config.ts';

function parse(bootstrap: string, listeners: string, advertised = 'PLAINTEXT://kafka:9092') {
  const settings = { 'controller.quorum.bootstrap.servers': bootstrap, listeners, 'advertised.listeners': advertised };
  return BrokerConfig.parse(new Map(Object.entries(settings)));
}

test.each([
  ['localhost:9093', 'CONTROLLER://:9093', true],
  ['localhost:9093', 'CONTROLLER://127.0.0.1:9093', true],
  ['CONTROLLER://[::1]:9093', 'CONTROLLER://[::]:9093', true],
  ['kafka:9093', 'CONTROLLER://0.0.0.0:9093', true],
  ['other:9093', 'CONTROLLER://:9093', false],
  ['localhost:9093', 'CONTROLLER://:9094', false],
  ['127.0.0.1:9093', 'CONTROLLER://127.0.0.2:9093', false],
  ['kafka:9093,other:9093', 'CONTROLLER://:9093', false],
])('the bootstrap servers %s are only the node with the listener %s: %s', (bootstrap, listener, expected) => {
  const parsed = parse(bootstrap, `PLAINTEXT://:9092,${listener}`);
  expect(parsed.ok && namesOnlyItself(parsed.config)).toBe(expected);
  expect(parsed.ok && !isStandalone(parsed.config)).toBe(true);
});

test('without a controller listener, one local bootstrap server is a warning, and any other is an error', () => {
  const warnings = [expect.stringContaining('RUNS ALONE')];
  expect(parse('localhost:9093', 'PLAINTEXT://:9092')).toMatchObject({ ok: true, warnings });
  for (const bootstrap of ['other:9093', 'localhost:9093,localhost:9094']) {
    expect(parse(bootstrap, 'PLAINTEXT://:9092')).toMatchObject({
      errors: [expect.stringContaining('a controller needs')],
    });
  }
});
