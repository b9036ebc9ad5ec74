import { javaDurationMs } from '../../support/java-duration.ts';

/**
 * A parsed auto.offset.reset. `by_duration:` (KIP-1106) takes an ISO 8601 duration in the syntax of Java's Duration:
 * days, hours, minutes and seconds, each with an optional sign.
 */
export type ResetPolicy =
  { readonly kind: 'earliest' | 'latest' | 'none' } | { readonly kind: 'by-duration'; readonly durationMs: number };

const PREFIX = 'by_duration:';

/** Returns null if the text is invalid. */
export function parseResetPolicy(text: string): ResetPolicy | null {
  if (text === 'earliest' || text === 'latest' || text === 'none') return { kind: text };
  if (!text.startsWith(PREFIX)) return null;
  const durationMs = javaDurationMs(text.slice(PREFIX.length));
  return durationMs === null ? null : { kind: 'by-duration', durationMs };
}
