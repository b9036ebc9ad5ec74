/**
 * A table that can be sorted, filtered by its first column and exported as CSV. Only the rows in the viewport are
 * rendered, so it stays fast with thousands of rows. Rows are keyed, so focus and selection survive a refresh.
 */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type Cell, csvOf } from './csv.ts';
import { countText } from './numbers.ts';
import { useWords } from './words.ts';

export interface Column<Row> {
  readonly title: string;
  /** The value for sorting and for CSV. */
  readonly value: (row: Row) => Cell;
  /** Formats a numeric value for display. */
  readonly format?: (value: number) => string;
  /** Renders the cell instead of `value` and `format`. */
  readonly render?: (row: Row) => ComponentChildren;
  /** The cell's CSS class. */
  readonly tone?: (row: Row) => string | undefined;
  /** Whether the column is hidden on narrow screens. */
  readonly isWide?: boolean;
}

interface TableProps<Row> {
  /** The name of the CSV file. */
  readonly name: string;
  /** Undefined while the rows are loading. */
  readonly rows: readonly Row[] | undefined;
  readonly columns: readonly Column<NoInfer<Row>>[];
  readonly keyOf: (row: Row) => string | number;
  /** The index of the column that is initially sorted in descending order. */
  readonly sortedBy?: number;
  readonly empty?: string;
}

/** Must match the row height in the style sheet. */
const ROW_PX = 40;
/** Rows rendered above and below the viewport. */
const OVERSCAN_ROWS = 12;
/** Smaller tables have no filter and no CSV button. */
const TOOLS_ROWS_MIN = 12;

/** Unknown values come last in both directions. */
function compare(left: Cell, right: Cell, isAscending: boolean): number {
  if (left === null || right === null) return Number(left === null) - Number(right === null);
  const order =
    typeof left === 'string' ? left.localeCompare(String(right), undefined, { numeric: true }) : left - Number(right);
  return isAscending ? order : -order;
}

function cellOf<Row>({ value, format, render }: Column<Row>, row: Row): ComponentChildren {
  if (render !== undefined) return render(row);
  const cell = value(row);
  return typeof cell === 'number' && format !== undefined ? format(cell) : (cell ?? '–');
}

export function Table<Row>({ name, rows, columns, keyOf, sortedBy, empty }: TableProps<Row>) {
  const words = useWords();
  const all = rows ?? [];
  const table = useRef<HTMLTableElement>(null);
  const [filter, setFilter] = useState('');
  const [sort, setSort] = useState({ column: sortedBy, isAscending: false });
  const [viewport, setViewport] = useState({ first: 0, rows: 0 });
  const shown = useMemo(() => {
    const needle = filter.trim().toLowerCase();
    const found = all.filter((row) => String(columns[0]!.value(row)).toLowerCase().includes(needle));
    const value = columns[sort.column ?? -1]?.value;
    return value === undefined ? found : found.sort((a, b) => compare(value(a), value(b), sort.isAscending));
  }, [rows, columns, filter, sort]);
  useLayoutEffect(() => {
    const measure = (): void => {
      const first = Math.max(0, Math.floor(-table.current!.getBoundingClientRect().top / ROW_PX) - 1 - OVERSCAN_ROWS);
      const next = { first, rows: Math.ceil(innerHeight / ROW_PX) + 2 * OVERSCAN_ROWS };
      setViewport((last) => (last.first === next.first && last.rows === next.rows ? last : next));
    };
    const unmounted = new AbortController();
    for (const event of ['scroll', 'resize'])
      addEventListener(event, measure, { passive: true, signal: unmounted.signal });
    measure();
    return () => unmounted.abort();
  }, [shown.length]);

  // Text starts in ascending order, and numbers in descending order.
  const sortBy = (column: number): void =>
    setSort({
      column,
      isAscending: sort.column === column ? !sort.isAscending : typeof columns[column]!.value(all[0]!) === 'string',
    });
  const save = (): void => {
    const csv = csvOf(
      columns.map(({ title }) => title),
      shown.map((row) => columns.map(({ value }) => value(row))),
    );
    saveFile(`${name}.csv`, new Blob([csv], { type: 'text/csv;charset=utf-8' }));
  };
  const spacer = (count: number) => (
    <tbody class="space" inert>
      <tr>
        <td style={{ height: `${count * ROW_PX}px` }} />
      </tr>
    </tbody>
  );
  const first = Math.min(shown.length, viewport.first);
  const last = Math.min(shown.length, first + viewport.rows);
  const direction = sort.isAscending ? 'ascending' : 'descending';
  return (
    <div class="grid">
      <div class="finder" hidden={all.length < TOOLS_ROWS_MIN}>
        <input
          type="search"
          placeholder={words.filter}
          aria-label={words.filter}
          onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        />
        <span class="note">{words.rows(countText(shown.length), countText(all.length))}</span>
        <button type="button" onClick={save}>
          CSV
        </button>
      </div>
      <div class="sheet-of">
        <table ref={table} hidden={all.length === 0}>
          <thead>
            <tr>
              {columns.map(({ title, isWide }, index) => (
                <th
                  key={index}
                  scope="col"
                  class={isWide ? 'wide' : undefined}
                  aria-sort={sort.column === index ? direction : undefined}
                >
                  <button type="button" onClick={() => sortBy(index)}>
                    {title}
                  </button>
                </th>
              ))}
            </tr>
          </thead>
          {spacer(first)}
          <tbody>
            {shown.slice(first, last).map((row) => (
              <tr key={keyOf(row)}>
                {columns.map((column, index) => (
                  <td key={index} class={column.isWide ? 'wide' : column.tone?.(row)}>
                    {cellOf(column, row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
          {spacer(shown.length - last)}
        </table>
      </div>
      {rows !== undefined && shown.length === 0 && <p class="note">{empty ?? words.noRows}</p>}
    </div>
  );
}

export function saveFile(name: string, content: Blob): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}
