/**
 * Where a request may change existing data. Unlike its accesses, from which effects are learned, this includes
 * changes to the schema. It may name too much, because it counts only where mqlab has no copy to compare.
 */
import type { Request } from '../../protocols/protocol.ts';
import { mayChange } from '../wire.ts';

export const ANY_DATABASE = '*';

export interface Reach {
  /** Undefined for the default database. */
  readonly database: string | undefined;
  readonly table?: string;
  /** The server does the work later. */
  readonly isScheduled?: boolean;
}

const NAME = String.raw`(?:"[^"]+"|\x60[^\x60]+\x60|[\p{L}\d_$]+)`;
const NAMES = new RegExp(String.raw`(?:(${NAME})\.)?(${NAME})`, 'gu');
const DATABASE = new RegExp(`^(?:\\w+|create or replace) (?:database|schema) (?:if exists )?(${NAME})`, 'iu');
const ALTERS = /^(alter|drop|rename|exchange|detach|truncate|optimize|(create or )?replace (table|database))\b/i;
const KEEPS_ROWS = /^(drop (index|view|trigger)|alter table \S+ add(?!.*\b(drop|alter|modify|change|rename)\b))\b/i;
const SCHEDULES = /^(create|alter) (or replace )?(definer ?= ?\S+ )?event\b|\bcron\.schedule/i;

export function reachOfAccesses({ accesses = [], database }: Request): Reach[] {
  return accesses
    .filter(({ kind }) => mayChange({ kinds: new Set([kind]) }))
    .map((each) => ({ database: each.database ?? database, table: each.name }));
}

/** @param spansDatabases A table's qualifier is a database, and not a schema. */
export function reachOfSql(request: Request, spansDatabases: boolean): Reach[] {
  const { shape, database } = request;
  const unquoted = (name: string): string => name.replace(/["`]/g, '');
  const altered = shape.split(/; ?/).flatMap((statement): Reach[] => {
    if (SCHEDULES.test(statement)) return [{ database, isScheduled: true }];
    if (!ALTERS.test(statement) || KEEPS_ROWS.test(statement)) return [];
    const whole = DATABASE.exec(statement)?.[1];
    if (whole !== undefined) return [{ database }, { database: unquoted(whole) }];
    return Array.from(statement.matchAll(NAMES), ([, qualifier, table]) => ({
      database: spansDatabases && qualifier !== undefined ? unquoted(qualifier) : database,
      table: unquoted(table!),
    }));
  });
  return [...reachOfAccesses(request), ...altered];
}
