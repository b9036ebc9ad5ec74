/** `logs-2026.01.31` and `orders_2` become `logs-*` and `orders_*`, so that a name is the same each day and in each job. */
export function withoutNumber(name: string): string {
  return name.replace(/(?<=[._-])\d[\d._-]*$/, '*');
}
