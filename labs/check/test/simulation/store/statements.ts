/** Runs the forms of SQL that `client.ts` writes. Any other statement is a syntax error that quotes it. */
import { type Database, type Row, SqlError, type Table, type Transaction, type Value } from './database.ts';

export interface Result {
  /** Such as `INSERT 0 1`. */
  readonly tag: string;
  readonly rows?: readonly Row[];
}

const LITERAL = /'(?:[^']|'')*'|-?\d+(?:\.\d+)?/g;
/** `column = 'value'` or `column = table.column + 5`. */
const ASSIGNMENT = new RegExp(`(\\w+) = ([\\w.]+ \\+ )?(${LITERAL.source})`, 'g');
const BOUND = new RegExp(`(\\w+) ([<>]) (${LITERAL.source})`, 'g');
const INSERT = /^INSERT INTO (\w+) \((.*?)\) VALUES \((.*?)\)(?: ON CONFLICT \(id\) DO (NOTHING|UPDATE SET .*))?$/s;
const UPDATE = /^UPDATE (\w+) SET (.*) WHERE (id = .*)$/s;
const DELETE = /^DELETE FROM (\w+) WHERE (id = .*)$/s;
const SELECT = /^SELECT \* FROM (\w+)(?: WHERE (.*?))? ORDER BY id(?: LIMIT (\d+))?( FOR UPDATE(?: SKIP LOCKED)?)?$/s;

/** @throws SqlError */
export async function execute(sql: string, database: Database, transaction: Transaction): Promise<Result> {
  const form = [INSERT, UPDATE, DELETE, SELECT].find((each) => each.test(sql));
  if (form === undefined) throw new SqlError('42601', `syntax error in "${sql}"`);
  const [, name, ...parts] = form.exec(sql)!;
  const table = database.table(name!);
  if (form === INSERT) return { tag: `INSERT 0 ${await insert(table, transaction, parts)}` };
  if (form === SELECT) return select(table, transaction, parts);
  const wanted = assigned({}, parts.at(-1)!);
  const id = wanted.id!;
  if (transaction.get(table, id) !== undefined) await transaction.lock(table, id);
  const old = transaction.get(table, id);
  const isFound = old !== undefined && matches(old, wanted);
  if (isFound) transaction.write(table, id, form === DELETE ? null : assigned(old, parts[0]!));
  return { tag: `${form === DELETE ? 'DELETE' : 'UPDATE'} ${isFound ? 1 : 0}` };
}

async function insert(
  table: Table,
  transaction: Transaction,
  [columns, values, onConflict]: string[],
): Promise<number> {
  const literals = values!.match(LITERAL)!;
  const given: Row = Object.fromEntries(
    columns!.split(', ').map((column, at) => [column, parseLiteral(literals[at]!)]),
  );
  const id = given.id ?? ++table.serial;
  await transaction.lock(table, id);
  const old = transaction.get(table, id);
  if (old !== undefined && onConflict === undefined)
    throw new SqlError('23505', 'duplicate key value violates unique constraint');
  if (old !== undefined && onConflict === 'NOTHING') return 0;
  transaction.write(table, id, old === undefined ? { id, ...given } : assigned(old, onConflict!));
  return 1;
}

async function select(table: Table, transaction: Transaction, [where = '', limit, locks]: string[]): Promise<Result> {
  const wanted = assigned({}, where);
  if (locks === ' FOR UPDATE') await transaction.lock(table, wanted.id!);
  const bounds = Array.from(where.matchAll(BOUND), ([, column, operator, literal]) => {
    const bound = parseLiteral(literal!);
    return (row: Row): boolean => (operator === '<' ? row[column!]! < bound : row[column!]! > bound);
  });
  const candidates =
    wanted.id === undefined ? transaction.scan(table) : [transaction.get(table, wanted.id) ?? []].flat();
  const matching = candidates.filter((row) => matches(row, wanted) && bounds.every((holds) => holds(row)));
  const rows: Row[] = [];
  for (const row of matching.sort((a, b) => (a.id! < b.id! ? -1 : 1)))
    if (rows.length < Number(limit ?? Infinity) && (!locks || transaction.tryLock(table, row.id!))) rows.push(row);
  return { tag: `SELECT ${rows.length}`, rows };
}

function matches(row: Row, wanted: Row): boolean {
  return Object.keys(wanted).every((column) => row[column] === wanted[column]);
}

function assigned(old: Row, assignments: string): Row {
  const row = { ...old };
  for (const [, column, isIncrement, literal] of assignments.matchAll(ASSIGNMENT))
    row[column!] = isIncrement ? Number(old[column!] ?? 0) + Number(literal) : parseLiteral(literal!);
  return row;
}

function parseLiteral(literal: string): Value {
  return literal.startsWith("'") ? literal.slice(1, -1).replaceAll("''", "'") : Number(literal);
}
