/**
 * Finds the damage in a machine's servers after a check. Each service is compared with its own input.
 *
 * Invariant: it knows the design, but neither the bug nor anything that the engine has observed, learned or decided.
 * Rows and sums must be exact. Published messages and HTTP calls may repeat, as in a default check.
 */
import type { MachineState } from '../../state.ts';
import type { Row } from '../../store/database.ts';
import { type Order, ordersIn } from '../parts.ts';
import { hasInbox, NAMES, type Role, STATUSES } from './designs.ts';

const EXAMPLES_MAX = 3;

/** By the name of an effect, the id of each of its entries. */
type Effects = Readonly<Record<string, readonly unknown[]>>;

/** Returns one line for each kind of damage to each effect. */
export function damageOf(stages: readonly Role[], state: MachineState): string[] {
  return stages.flatMap((stage) => [...wrongEntries(stage, state), ...wrongSum(stage, state)]);
}

function wrongEntries(stage: Role, state: MachineState): string[] {
  const { input, deadLetters, retries } = NAMES[stage.name];
  const given = new Set(idsIn(state.broker.written(input)));
  const excused = new Set([
    ...idsIn(state.broker.unconsumed(input)),
    ...idsIn(state.broker.written(deadLetters)),
    ...rowsIn(state, retries).map(({ id }) => id),
  ]);
  return Object.entries(effectsOf(stage, state)).flatMap(([name, ids]) => {
    const counts = new Map<unknown, number>();
    for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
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

/** The sum is written in one transaction with the rows, so the two agree even while messages are in progress. */
function wrongSum(stage: Role, state: MachineState): string[] {
  if (!hasInbox(stage)) return [];
  const { rows, sums } = NAMES[stage.name];
  const sumOf = (table: string, column: string) =>
    rowsIn(state, table).reduce((sum, row) => sum + Number(row[column]), 0);
  const [actual, expected] = [sumOf(sums, 'balance'), sumOf(rows, 'amount')];
  return actual === expected ? [] : [`${sums}: the balance is ${actual} instead of ${expected}`];
}

function effectsOf({ name, work }: Role, state: MachineState): Effects {
  const { rows, output, outbox, route } = NAMES[name];
  const idsOf = (table: string, counts = (_: Row) => true) =>
    rowsIn(state, table)
      .filter(counts)
      .map((row) => row.order_id ?? row.id);
  const unsent = idsOf(outbox, ({ status }) => status === undefined || status === 'NEW');
  const published = [...new Set([...idsIn(state.broker.written(output)), ...unsent])];
  switch (work) {
    case 'row':
    case 'upsert':
    case 'inbox':
    case 'optimistic':
      return { [rows]: idsOf(rows) };
    case 'two-steps':
      return { [`${rows}.currency`]: idsOf(rows, ({ currency }) => currency === 'EUR') };
    case 'outbox':
      return { [rows]: idsOf(rows), [output]: published };
    case 'forward':
      return { [output]: published };
    case 'call':
      return { [route]: [...new Set(ordersPostedTo(route, state).map(({ id }) => id))] };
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

function rowsIn({ databases }: MachineState, table: string): Row[] {
  return databases.flatMap(({ tables }) => [...(tables.get(table)?.rows.values() ?? [])]);
}

function idsIn(values: readonly string[]): string[] {
  return values.flatMap((value) => ordersIn({ value })).map(({ id }) => id);
}
