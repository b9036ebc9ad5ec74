/** Registers a test for each handler: a buggy one must fail in the right way, and a correct one must pass. */
import { expect, test } from 'vitest';
import { checkConsumer } from '../check-consumer.ts';
import type { Handler } from '../handler.ts';
import type { ConsumerCheck } from '../options.ts';

type Outcome = 'pass' | 'lost' | 'duplicated' | 'stuck';
type Probe = readonly [name: string, Outcome, inTrace: string, Handler | Partial<ConsumerCheck>];

export function probe(
  store: () => Pick<ConsumerCheck, 'effects' | 'reset'> & Partial<ConsumerCheck>,
  probes: Probe[],
): void {
  test.each(probes)('a handler with %s gets the result "%s"', async (_, outcome, inTrace, given) => {
    const check = { ...store(), ...(typeof given === 'function' ? { handle: given } : given) };
    const { verdict, trace, lost, duplicated, stuck, faults, reproduced } = await checkConsumer(check);
    const found = Object.entries({ lost: lost.length, duplicated: duplicated.length, stuck }).filter(([, any]) => any);
    expect([verdict, ...found.map(([kind]) => kind)], trace).toEqual(outcome === 'pass' ? ['pass'] : ['fail', outcome]);
    expect(trace).toContain(inTrace);
    if (outcome === 'pass') return;
    expect(reproduced).toBeGreaterThan(0);
    // On a real server, the moment at which a paused member resumes depends on timing.
    const events = (text: string): string[] => text.split('\n').toSorted();
    expect(events((await checkConsumer({ ...check, faults })).trace)).toEqual(events(trace));
  });
}

export const orders = (count: number): string[] => Array.from({ length: count }, (_, index) => `order-${index + 1}`);

export const MARK = 'INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING';
export const PAY = 'INSERT INTO payments VALUES ($1)';
export const FIND = 'SELECT 1 FROM payments WHERE id = $1';
export const SCHEMA = 'CREATE TABLE inbox (id text PRIMARY KEY); CREATE TABLE payments (id text)';
export const CLEAR = 'DELETE FROM inbox; DELETE FROM payments';
