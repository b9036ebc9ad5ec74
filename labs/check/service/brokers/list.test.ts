import { expect, test } from 'vitest';
import { FAULTS, kindsOn } from '../faults/list.ts';
import { settingsOf } from '../setup/settings.ts';
import { BROKERS, brokerNamed, brokerSelectedBy, DEFAULT_BROKER } from './list.ts';

test('every kind of fault applies to a broker in the list', () => {
  expect(new Set(BROKERS.flatMap(kindsOn))).toEqual(new Set(Object.keys(FAULTS)));
});

test.for(BROKERS)('$name is found by each form of --broker, and by its name in a history', (broker) => {
  for (const form of broker.options.forms) expect(brokerSelectedBy(form)).toBe(broker);
  expect(brokerNamed(broker.name)).toBe(broker);
});

test('a broker that is not in the list gets the faults of its capabilities', () => {
  const broker = { ...DEFAULT_BROKER, name: 'Other', capabilities: ['confirms', 'tombstones'] as const };
  const selected = (faults: string) => settingsOf({ command: 'app', faults }, true, broker).faults.selected;
  expect(selected('lost,tombstone')).toEqual(['lost-response', 'lost-confirm', 'tombstone']);
  expect(() => selected('evict')).toThrow('--faults evict: it does not apply to Other');
});
