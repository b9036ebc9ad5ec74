import { expect, test } from 'vitest';
import { kafka } from '../brokers/kafka/definition.ts';
import { fallbacksOf, proposeFaultsAt } from './recovery.ts';
import { selectionOf } from './selection.ts';

const message = { id: 'order-1' };
const insert = { channel: 'DB', protocol: 'postgresql', role: 'write', label: '', shape: 'INSERT INTO orders' };
const produce = { channel: 'Produce', protocol: 'kafka', label: 'invoices', acks: -1 };

test.for([
  ['a write to a dead-letter topic', true, { ...produce, label: 'orders.DLT' }],
  ['a dead letter in one request with the output', true, { ...produce, label: 'invoices, orders.DLT' }],
  ['a row in a table of failures', true, { ...insert, shape: 'INSERT INTO failures' }],
  ['a write to an otherwise unused dependency', true, { ...insert, channel: 'ARCHIVE' }],
  ['a retry of the usual write', false, insert],
  ['the usual output', false, produce],
  ['a changelog record', false, { ...produce, label: 'billing-counts-changelog' }],
  ['an offset commit', false, { ...produce, channel: 'OffsetCommit', label: '' }],
  ['a read', false, { ...insert, role: 'read', shape: 'SELECT' }],
  ["another message's dead letter", false, { ...produce, label: 'orders.DLT', points: new Map([[{}, 'Produce#1']]) }],
] as const)('%s is a fallback: %s', ([, expected, call]) => {
  const isFallback = fallbacksOf({
    message,
    rig: { conversation: { isUsual: () => false } },
    profile: { points: [insert, produce] },
  } as never);
  expect(isFallback({ points: new Map([[message, `${call.channel}#1`]]), ...call } as never)).toBe(expected);
});

test.for([
  ['', produce, ['lasting-error', 'denied']],
  ['-denied', produce, ['lasting-error']],
  ['', insert, ['lasting-error']],
] as const)('only a selected fault that fits the fallback is proposed (%#)', ([faults, call, expected]) => {
  const kinds: string[] = [];
  const propose = ({ kind }: { kind: string }) => kinds.push(kind);
  const rig = { settings: { faults: selectionOf(faults, kafka) } };
  proposeFaultsAt(call as never, { rig, propose, fault: { kind: 'lasting-error' } } as never);
  expect(kinds).toEqual(expected);
});
