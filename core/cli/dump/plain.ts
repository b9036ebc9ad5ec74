/** A JSON.stringify replacer for bigints, bytes, maps and sets. */
export function plain(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const raw = this[name];
  if (typeof raw === 'bigint') return String(raw);
  if (Buffer.isBuffer(raw)) return raw.toString('base64');
  if (raw instanceof Map) return Object.fromEntries(raw);
  if (raw instanceof Set) return [...raw];
  return value;
}
