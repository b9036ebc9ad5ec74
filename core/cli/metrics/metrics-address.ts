import { UsageError, wholeNumber } from '../../support/usage-error.ts';

const LOOPBACK = '127.0.0.1';
const PORT_MAX = 65_535;

/** Parses `[HOST:]PORT`. */
export function metricsAddress(flag: string, text: string): { readonly host: string; readonly port: number } {
  const match = /^(?:\[?([^\s\]]+?)\]?:)?(\d+)$/.exec(text);
  if (match === null) throw new UsageError(`${flag} ${text}: expected PORT or HOST:PORT`);
  return { host: match[1] ?? LOOPBACK, port: wholeNumber(flag, match[2]!, 0, PORT_MAX) };
}
