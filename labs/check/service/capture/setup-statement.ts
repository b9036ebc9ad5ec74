/** Proposes the statement for a `setup` command. mqlab does not run it, because it never writes to a store. */
import type { Collection } from '../stores/collection.ts';
import { normalized } from './traces.ts';

const PLAIN_NAME = /^[a-z_][a-z\d_.]*$/;

/** Copies the rows that have the captured id, with a new one. Undefined if that takes more than plain SQL. */
export function setupStatementOf({ name, schema, entries }: Collection, id: string): string | undefined {
  const { unit, primaryKey = [], unique = [], types = {} } = schema;
  const columns = Object.keys(types);
  const withId = columns.filter((each) =>
    entries.some(({ cells }) => normalized(cells.get(each)?.text ?? '') === normalized(id)),
  );
  // A small id also equals a quantity.
  const keys = withId.length > 1 ? withId.filter((each) => primaryKey.includes(each)) : withId;
  const [key] = keys;
  if (unit !== undefined || keys.length !== 1 || ![name, ...columns].every((each) => PLAIN_NAME.test(each)))
    return undefined;
  const copied = columns.filter((each) => each === key || types[each] !== 'serial');
  const isNew = (column: string): boolean =>
    column === key || (unique.includes(column) && types[column] !== 'reference');
  const values = copied.map((each) => (isNew(each) ? "'{id}'" : each));
  return `insert into ${name} (${copied.join(', ')}) select ${values.join(', ')} from ${name} where ${key} = '${id}'`;
}
