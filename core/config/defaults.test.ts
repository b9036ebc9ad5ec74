import { expect, test } from 'vitest';
import { GROUP_CONFIGS } from '../controller/group-config.ts';
import { DEFAULT_LOG_CONFIG, TOPIC_CONFIGS } from '../log/log-config.ts';
import { DEFAULT_INTERVALS } from '../log/log-manager-options.ts';
import { DEFAULT_QUORUM_SETTINGS } from '../quorum/quorum-settings.ts';
import { DEFAULT_FETCHER_SETTINGS } from '../replica/fetch-request.ts';
import { DEFINITIONS, defaultNumber, KNOWN } from './broker-config-lookup.ts';
import { parseConfig } from './config-definition.ts';

const LONG_MAX = '9223372036854775807';

test('every default is a valid value for its setting', () => {
  for (const definition of [
    ...DEFINITIONS.values(),
    ...KNOWN.values(),
    ...TOPIC_CONFIGS.values(),
    ...GROUP_CONFIGS.values(),
  ]) {
    if (definition.defaultValue === null) continue;
    expect(parseConfig(definition, definition.defaultValue)).toMatchObject({ ok: true });
  }
  expect([...KNOWN.keys()].filter((name) => DEFINITIONS.has(name))).toEqual([]);
});

test('an error names an empty value in words', () => {
  expect(parseConfig({ name: 'a', type: 'string', defaultValue: '', oneOf: ['', 'x', 'y'] }, 'z')).toEqual({
    ok: false,
    message: 'Invalid value z for configuration a: one of x, y, or an empty value',
  });
});

test("topic defaults match Kafka's in the topic's units, where the broker setting is in hours or unset", () => {
  const defaults = ['retention.ms', 'segment.ms', 'segment.jitter.ms', 'flush.ms', 'max.message.bytes'].map(
    (name) => TOPIC_CONFIGS.get(name)!.defaultValue,
  );
  expect(defaults).toEqual(['604800000', '604800000', '0', LONG_MAX, '1048588']);
  expect(parseConfig(TOPIC_CONFIGS.get('retention.ms')!, '0')).toMatchObject({ ok: true });
  expect(parseConfig(TOPIC_CONFIGS.get('segment.ms')!, '0')).toMatchObject({ ok: false });
});

test("the log, quorum and fetcher defaults match the broker's, and defaultNumber() throws for a setting without a default", () => {
  expect(DEFAULT_LOG_CONFIG).toMatchObject({
    segmentBytes: 2 ** 30,
    flushMs: Number.MAX_SAFE_INTEGER,
    retentionBytes: -1,
  });
  expect(DEFAULT_QUORUM_SETTINGS).toMatchObject({ electionTimeoutMs: 1000, fetchTimeoutMs: 2000 });
  expect(DEFAULT_FETCHER_SETTINGS).toMatchObject({ fetchWaitMsMax: 500, backoffMs: 1000 });
  expect(DEFAULT_INTERVALS.producerIdExpirationMs()).toBe(86_400_000);
  expect(() => defaultNumber('log.dirs')).toThrow('log.dirs has no default');
  expect(() => defaultNumber('no.such')).toThrow('no.such has no default');
});
