/** Accounts for a write that follows a business rule, and that is atomic with a judged record of its message. */
import { isColumnOf } from '../judge/columns.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Rig } from '../rig/rig.ts';

export const ATOMIC = 'it has no fixed amount, and each message wrote it only in the transaction that recorded its id';

export function tableOf({ stores }: Rig, name: string): string | undefined {
  return stores?.latest.collections.find((each) => each.name === name || isColumnOf(name, each.name))?.name;
}

/** Whether the first message of the check changed a table. */
export function isOnMainPath({ conversation, stores }: Rig, table: string): boolean {
  return conversation.transactions.hasChanged(stores!.subjects[0]!, table);
}

/** The rows of the main path are the work itself, so their absence is never set aside. */
export function isAtomic(rig: Rig, name: string): boolean {
  const { conversation, sources, settings, stores } = rig;
  const table = tableOf(rig, name);
  if (table === undefined || (table === name && isOnMainPath(rig, table))) return false;
  const records = stores!.effects
    .filter((each) => each.name === each.collection && sources.some((source) => source.name === each.name))
    .flatMap((each) => (guaranteeOf(each.name, settings) === 'exactly-once' ? each.name : []));
  return conversation.transactions.anchorOf(table, records) !== undefined;
}

/** Whether a job has moved a sum that the messages cannot have damaged by themselves. */
export function isMovedByJob(rig: Rig, name: string, sinceMs: number): boolean {
  return isAtomic(rig, name) && rig.conversation.transactions.hasJob(tableOf(rig, name)!, sinceMs);
}

export function excuseAtomicWrites(rig: Rig): void {
  const open = rig.accounts.rows.flatMap(({ status, name }) => (status === 'unaccounted' ? name : []));
  rig.accounts.excuse((name) => open.includes(name) && isAtomic(rig, name), ATOMIC);
}

export function atomicNames({ accounts }: Rig): string[] {
  return accounts.rows.flatMap(({ name, reason }) => (reason === ATOMIC ? name : []));
}
