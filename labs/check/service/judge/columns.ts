/** Tells from their names which effects are the columns of a row, or the fields of a key or a document. */

/** `orders.status`, `orders[7]` and `orders (value)` belong to `orders`. A topic or a route has a space, and no columns. */
export function isColumnOf(name: string, row: string): boolean {
  return !row.includes(' ') && name.startsWith(row) && /^([.[]| \()/.test(name.slice(row.length));
}

/** Leaves out the columns whose row is listed too. */
export function withoutColumns(names: readonly string[]): string[] {
  return names.filter((name) => !names.some((row) => isColumnOf(name, row)));
}

/** The row that an effect belongs to, whether or not that is one of `names`. A row belongs to itself. */
export function rowOf(name: string, names: readonly string[]): string {
  const listed = withoutColumns(names).find((row) => isColumnOf(name, row));
  const isRow = names.some((each) => isColumnOf(each, name));
  return listed ?? (isRow || name.includes(' ') ? name : name.replace(/\.[^.]*$/, ''));
}
