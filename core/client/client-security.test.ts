import { expect, test } from 'vitest';
import { hasCredentials } from './client-security.ts';

test.each([
  [{}, false],
  [{ 'security.protocol': 'SSL', 'ssl.truststore.location': 'ca.pem' }, false],
  [{ 'security.protocol': 'SSL', 'ssl.keystore.location': 'client.p12', 'ssl.keystore.password': 'secret' }, true],
  [{ 'security.protocol': 'ssl', 'ssl.certificate.location': 'client.pem', 'ssl.key.location': 'client.key' }, true],
  [{ 'security.protocol': 'SASL_PLAINTEXT' }, true],
  [{ 'security.protocol': 'SASL_SSL' }, true],
])('only SASL or a TLS client key counts as credentials: %j', (settings, expected) => {
  expect(hasCredentials({ 'bootstrap.servers': 'kafka:9092', ...settings })).toBe(expected);
});
