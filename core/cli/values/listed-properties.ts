import { UsageError } from '../../support/usage-error.ts';

/** Parses the `k1=v1,k2=[v2,v3],k3=` syntax of Kafka's tools. A value that contains commas is in brackets. */
export function listedProperties(flag: string, text: string): [name: string, value: string][] {
  const pairs: [string, string][] = [];
  let rest = text;
  while (rest !== '') {
    const match = /^\s*([^=,\s]+)\s*=\s*(?:\[(.*?)\](?=\s*(?:,?\s*$|,\s*[^=,\s]+\s*=))|([^,]*))\s*(?:,|$)/s.exec(rest);
    if (match === null) {
      const shown = /password|jaas|secret/i.test(text) ? '' : ` ${text}`;
      throw new UsageError(`${flag}${shown}: expected NAME=VALUE,NAME=[VALUE,VALUE]…`);
    }
    pairs.push([match[1]!, (match[2] ?? match[3] ?? '').trim()]);
    rest = rest.slice(match[0].length);
  }
  return pairs;
}

/**
 * The parts of a SCRAM credential, `iterations=N,password=…`. A comma separates parts only in front of one of `names`
 * that has not appeared yet, so a password may contain commas. Null if the text does not start with one of `names`.
 */
export function credentialParts(text: string, names: readonly string[]): Record<string, string> | null {
  const parts: Record<string, string> = {};
  let current: string | null = null;
  for (const piece of text.split(',')) {
    const [, name = '', value = ''] = /^\s*(\w+)\s*=(.*)$/s.exec(piece) ?? [];
    if (names.includes(name) && !(name in parts)) parts[(current = name)] = value;
    else if (current === 'password') parts.password += `,${piece}`;
    else return null;
  }
  return Object.fromEntries(Object.entries(parts).map(([name, value]) => [name, value.trim()]));
}
