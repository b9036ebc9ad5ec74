/**
 * Finds the damage in a machine's servers after a check. Each service is compared with its own input.
 *
 * Invariant: it knows the design, but neither the bug nor anything that the engine has observed, learned or decided.
 * Rows and sums must be exact. Published messages and HTTP calls may repeat, as in a default check.
 */

import { type Order, ordersIn } from '../parts.ts';
import type { MachineState } from '../state.ts';
import type { Row } from '../store/database.ts';
import { NAMES, type Role, STATUSES } from './designs.ts';
import { acceptedRows, brokenInvariants, orderIdOf, rejectedIds, rowsIn } from './invariants.ts';

const EXAMPLES_MAX = 3;

/** By the name of an effect, the id of each of its entries. */
type Effects = Readonly<Record<string, readonly unknown[]>>;

/** Returns one line for each kind of damage to each effect. */
export function damageOf(stages: readonly Role[], state: MachineState): string[] {
  return stages.flatMap((stage) => [...wrongEntries(stage, state), ...brokenInvariants(stage, state)]);
}

function wrongEntries(stage: Role, state: MachineState): string[] {
  const { input, deadLetters, retries } = NAMES[stage.name];
  const given = new Set(idsIn(state.broker.written(input)));
  const excused = new Set([
    ...idsIn(state.broker.unconsumed(input)),
    ...idsIn(state.broker.written(deadLetters)),
    ...rowsIn(state, retries).map(({ id }) => id),
  ]);
  // A rejection takes the place of every effect, so an order that has both counts as duplicated.
  const rejected = rejectedIds(stage, state);
  return Object.entries(effectsOf(stage, state)).flatMap(([name, ids]) => {
    const counts = new Map<unknown, number>();
    for (const id of [...ids, ...rejected]) counts.set(id, (counts.get(id) ?? 0) + 1);
    const wrong = {
      lost: [...given].filter((id) => !counts.has(id) && !excused.has(id)),
      duplicated: [...given].filter((id) => counts.get(id)! > 1),
      unexpected: [...counts.keys()].filter((id) => !given.has(String(id))),
    };
    return Object.entries(wrong)
      .filter(([, own]) => own.length > 0)
      .map(
        ([kind, own]) => `${name}: ${own.length} of ${given.size} ${kind} (${own.slice(0, EXAMPLES_MAX).join(', ')})`,
      );
  });
}

function effectsOf(stage: Role, state: MachineState): Effects {
  const { name, work, rule } = stage;
  const { rows, output, outbox, route } = NAMES[name];
  const idsOf = (table: string, counts = (_: Row) => true) => rowsIn(state, table).filter(counts).map(orderIdOf);
  const stored = { [rows]: acceptedRows(stage, state).map(orderIdOf) };
  const unsent = idsOf(outbox, ({ status }) => status === undefined || status === 'NEW');
  const published = [...new Set([...idsIn(state.broker.written(output)), ...unsent])];
  switch (work) {
    case 'row':
    case 'upsert':
    case 'inbox':
    case 'optimistic':
      return stored;
    case 'two-steps':
      return { [`${rows}.currency`]: idsOf(rows, ({ currency }) => currency === 'EUR') };
    case 'outbox':
      return { ...stored, [output]: published };
    case 'forward':
      return { ...(rule && stored), [output]: published };
    case 'call':
      return { ...(rule && stored), [route]: [...new Set(ordersPostedTo(route, state).map(({ id }) => id))] };
    case 'pending':
    case 'pending-outbox':
      return { [STATUSES]: idsOf(STATUSES), [output]: published };
    case 'done':
      return { [`${STATUSES}.status`]: idsOf(STATUSES, ({ status }) => status === 'DONE') };
  }
}

function ordersPostedTo(route: string, { requests }: MachineState): Order[] {
  return requests
    .filter((text) => text.startsWith(`POST ${route} `))
    .flatMap((text) => JSON.parse(text.split('\r\n\r\n')[1]!));
}

function idsIn(values: readonly string[]): string[] {
  return values.flatMap((value) => ordersIn({ value })).map(({ id }) => id);
}
