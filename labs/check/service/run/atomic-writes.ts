/** Accounts for a write that follows a business rule, and that is atomic with a judged record of its message. */
import { isColumnOf } from '../judge/columns.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';

const ATOMIC = 'it has no fixed amount, and each message wrote it only in the transaction that recorded its id';

export function tableOf({ stores }: Rig, name: string): string | undefined {
  return stores?.latest.collections.find((each) => each.name === name || isColumnOf(name, each.name))?.name;
}

/** Whether the first message of the check changed a table. */
export function isOnMainPath({ conversation, stores }: Rig, table: string): boolean {
  return conversation.transactions.hasChanged(stores!.subjects[0]!, table);
}

/** The rows of the main path are the work itself, so their absence is never set aside. */
export function isAtomic(rig: Rig, name: string): boolean {
  const table = tableOf(rig, name);
  return table !== undefined && !(table === name && isOnMainPath(rig, table)) && anchorOf(rig, table) !== undefined;
}

/** Whether the service committed the record of a message without a write that belongs in that transaction. */
export function isLeftOut(rig: Rig, message: Message, name: string): boolean {
  const { transactions } = rig.conversation;
  const table = tableOf(rig, name);
  if (table === undefined || transactions.hasChanged(message, table)) return false;
  return anchorOf(rig, table, (record) => transactions.hasChanged(message, record)) !== undefined;
}

function anchorOf(
  { conversation, sources, settings, stores }: Rig,
  table: string,
  is: (record: string) => boolean = () => true,
): string | undefined {
  const records = stores!.effects
    .filter((each) => each.name === each.collection && sources.some((source) => source.name === each.name))
    .flatMap((each) => (guaranteeOf(each.name, settings) === 'exactly-once' ? each.name : []));
  return conversation.transactions.anchorOf(table, records.filter(is));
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
