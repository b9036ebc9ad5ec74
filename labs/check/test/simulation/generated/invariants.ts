/** The oracle's conservation laws. Each relates writes of one transaction, so it holds at any moment of a check. */
import type { MachineState } from '../state.ts';
import type { Row, Value } from '../store/database.ts';
import { hasInbox, NAMES, PRICES, type Role, type Rule, TIER } from './designs.ts';
import { needlessRejections } from './needless.ts';

type Equation = readonly [subject: string, actual: number, expected: number];

export function brokenInvariants(stage: Role, state: MachineState): string[] {
  const { sums, refunds, credits } = NAMES[stage.name];
  const accepted = acceptedRows(stage, state);
  const equations: Equation[] = [
    [`${refunds}: the total`, sumOf(rowsIn(state, refunds), 'amount'), 0],
    [`${credits}: the total`, sumOf(rowsIn(state, credits), 'amount'), 0],
  ];
  if (hasInbox(stage))
    equations.push([`${sums}: the balance`, sumOf(rowsIn(state, sums), 'balance'), sumOf(accepted, 'amount')]);
  if (stage.rule) equations.push(...equationsOf(stage.rule, stage, state));
  if (stage.rule?.onRejected === 'count')
    equations.push(['sales: rejected', sumOf(rowsIn(state, 'sales'), 'rejected'), rejectedIds(stage, state).length]);
  return equations
    .filter(([, actual, expected]) => actual !== expected)
    .map(([subject, actual, expected]) => `${subject} is ${actual} instead of ${expected}`);
}

/** The rows of the orders that were accepted, including those that a job has removed since. */
export function acceptedRows({ name, rule }: Role, state: MachineState): Row[] {
  const { rows } = NAMES[name];
  return [
    ...(rule?.name === 'archive' ? rowsIn(state, 'archive') : []),
    ...(rule?.name === 'purge' ? state.databases.flatMap(({ tables }) => tables.get(rows)?.deleted ?? []) : []),
    ...rowsIn(state, rows).filter(({ status }) => status !== 'REJECTED'),
  ];
}

export function rejectedIds(stage: Role, state: MachineState): Value[] {
  const { rows, inbox } = NAMES[stage.name];
  switch (stage.rule?.onRejected) {
    case undefined:
      return [];
    case 'status':
      return rowsIn(state, rows).flatMap((row) => (row.status === 'REJECTED' ? orderIdOf(row) : []));
    case 'table':
      return rowsIn(state, 'rejections').map(orderIdOf);
    case 'count': {
      const accepted = new Set(acceptedRows(stage, state).map(orderIdOf));
      return rowsIn(state, inbox).flatMap(({ id }) => (accepted.has(id!) ? [] : id!));
    }
  }
}

/** A table keeps its rows in commit order, which is also the order of the decisions. */
function equationsOf(rule: Rule, stage: Role, state: MachineState): Equation[] {
  const { name, limit, periodMs, epochMs } = rule;
  const { rows } = NAMES[stage.name];
  const accepted = acceptedRows(stage, state);
  const total = (table: string, column: string, expected: number): Equation => [
    `${table}: ${column}`,
    sumOf(rowsIn(state, table), column),
    expected,
  ];
  const none = (what: string, found: readonly unknown[]): Equation => [
    `${rows}: the number of ${what}`,
    found.length,
    0,
  ];
  const column = (key: string, expected: (row: Row, spent: number) => number): Equation => {
    let spent = 0;
    const wrong = accepted.filter((row) => {
      spent += Number(row.amount);
      return row[key] !== expected(row, spent);
    });
    return none(`wrong values of ${key}`, wrong);
  };
  const periodOf = (row: Row): number => Math.floor((Date.parse(String(row.created_at)) - epochMs) / periodMs);
  const replayed = state.databases.flatMap((database) => needlessRejections(stage, rule, database));
  const isBelowLimit = accepted.length < limit && name !== 'screening';
  const needless = none('rejections below the limit', isBelowLimit ? rejectedIds(stage, state) : replayed);
  switch (name) {
    case 'stock':
    case 'restock':
    case 'expiry': {
      const supply = limit + sumOf(rowsIn(state, 'deliveries'), 'units');
      const held = accepted.filter(({ status }) => status !== 'EXPIRED');
      return [total('stock', 'units', supply - held.length), none('oversold units', held.slice(supply)), needless];
    }
    case 'quota':
    case 'window-quota': {
      const windows = name === 'quota' ? [accepted] : [...Map.groupBy(accepted, periodOf).values()];
      const excess = windows.flatMap((own) => own.slice(limit));
      return [total('quotas', 'used', accepted.length), none('orders above the quota', excess), needless];
    }
    case 'rate-limit':
    case 'screening':
      return [needless];
    case 'tier':
      return [
        total('customers', 'spent', sumOf(accepted, 'amount')),
        column('discount', (_, spent) => (spent > limit * TIER.amount ? TIER.discount : 0)),
      ];
    case 'bonus':
      return [
        total('customers', 'orders', accepted.length),
        ['bonuses: the number of rows', rowsIn(state, 'bonuses').length, Math.floor(accepted.length / limit)],
      ];
    case 'balance':
      return [total('customers', 'spent', sumOf(accepted, 'amount')), column('balance_after', (_, spent) => spent)];
    case 'price':
      return [column('total', (row) => Number(row.amount) * PRICES[periodOf(row) % PRICES.length]!)];
    case 'day': {
      const sales = Map.groupBy(rowsIn(state, 'daily_sales'), ({ id }) => id);
      const orders = Map.groupBy(accepted, ({ day }) => day);
      return [...new Set([...sales.keys(), ...orders.keys()])].map((day) => [
        `daily_sales: the revenue of ${day}`,
        sumOf(sales.get(day) ?? [], 'revenue'),
        sumOf(orders.get(day) ?? [], 'amount'),
      ]);
    }
    case 'purge':
    case 'archive':
      return [];
  }
}

export function rowsIn({ databases }: MachineState, table: string): Row[] {
  return databases.flatMap(({ tables }) => [...(tables.get(table)?.rows.values() ?? [])]);
}

export function orderIdOf(row: Row): Value {
  return row.order_id ?? row.id!;
}

function sumOf(rows: readonly Row[], column: string): number {
  return rows.reduce((sum, row) => sum + Number(row[column]), 0);
}
