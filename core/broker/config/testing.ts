import { BrokerConfig } from './broker-config.ts';

/** Builds a broker config for tests. To run a whole broker, use `core/sim-cluster`. */
export function brokerConfig(settings: Readonly<Record<string, string>> = {}): BrokerConfig {
  const given = { listeners: 'PLAINTEXT://broker:9092', 'log.dirs': '/data', ...settings };
  const parsed = BrokerConfig.parse(new Map(Object.entries(given)));
  if (!parsed.ok) throw new Error(parsed.errors.join('; '));
  return parsed.config;
}
