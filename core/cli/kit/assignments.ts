import { UsageError } from '../../support/usage-error.ts';

/** Splits each `NAME=VALUE`. The lab validates both. */
export function assignmentsOf(flag: string, texts: readonly string[], example: string): Record<string, string> {
  const values = new Map<string, string>();
  for (const text of texts) {
    const [, name, value] = /^\s*([^=\s]+)\s*=(.*)$/s.exec(text) ?? [];
    if (name === undefined) throw new UsageError(`${flag} ${text}: expected NAME=VALUE, such as ${example}`);
    if (values.has(name)) throw new UsageError(`${flag} ${name} is given twice`);
    values.set(name, value!);
  }
  return Object.fromEntries(values);
}

/** Splits the values of `--sweep NAME=A,B`. */
export function sweptValues(name: string, list: string): string[] {
  if (/\d,0\d\d/.test(list))
    throw new UsageError(`--sweep ${name}=${list}: commas separate the values, so write 1000 or 1k instead of 1,000`);
  return list.split(/[,，]/);
}
