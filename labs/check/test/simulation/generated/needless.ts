/** The oracle's replay of a database's commits, which finds the rejections that the rule did not call for. */
import type { Database, Row } from '../store/database.ts';
import { failsScreening, NAMES, type Role, type Rule } from './designs.ts';

/** A batch is judged by the state after its commit, because its first orders may have taken the last units. */
export function needlessRejections(stage: Role, rule: Rule, { commits }: Database): Row[] {
  const { name, limit, periodMs, epochMs } = rule;
  const { rows } = NAMES[stage.name];
  const timeOf = (row: Row): number => Date.parse(String(row.created_at));
  const periodOf = (ms: number): number => Math.floor((ms - epochMs) / periodMs);
  const acceptedAtMs: number[] = [];
  let units = limit;
  const hasRoom = (row: Row): boolean => {
    if (name === 'screening') return !failsScreening(rule, String(row.order_id ?? row.id));
    if (name === 'quota') return acceptedAtMs.length < limit;
    if (name === 'rate-limit') return acceptedAtMs.filter((ms) => ms > timeOf(row) - periodMs).length < limit;
    if (name === 'window-quota')
      return acceptedAtMs.filter((ms) => periodOf(ms) === periodOf(timeOf(row))).length < limit;
    return units > 0;
  };
  return commits.flatMap((changes) => {
    for (const { table, row } of changes) {
      if (table === 'stock') units = Number(row.units);
      if (table === rows && row.status === 'CONFIRMED') acceptedAtMs.push(timeOf(row));
    }
    const decisions = changes.filter(({ table }) => table === rows || table === 'rejections').map(({ row }) => row);
    return decisions.filter((row) => row.status === 'REJECTED' && hasRoom(row));
  });
}
