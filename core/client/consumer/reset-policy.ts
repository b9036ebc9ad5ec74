/**
 * A parsed auto.offset.reset. `by_duration:` (KIP-1106) takes an ISO 8601 duration in the syntax of Java's Duration:
 * days, hours, minutes and seconds, each with an optional sign.
 */
export type ResetPolicy =
  | { readonly kind: 'earliest' | 'latest' | 'none' }
  | { readonly kind: 'by-duration'; readonly durationMs: number };

const PREFIX = 'by_duration:';
const DURATION = /^([+-]?)P(?:([+-]?\d+)D)?(T(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+)(?:\.(\d{0,9}))?S)?)?$/i;
const DAY_MS = 86_400_000;

/** Returns null if the text is invalid. */
export function parseResetPolicy(text: string): ResetPolicy | null {
  if (text === 'earliest' || text === 'latest' || text === 'none') return { kind: text };
  if (!text.startsWith(PREFIX)) return null;
  const durationMs = parseDuration(text.slice(PREFIX.length));
  return durationMs === null || durationMs < 0 ? null : { kind: 'by-duration', durationMs };
}

function parseDuration(text: string): number | null {
  const match = DURATION.exec(text);
  if (match === null) return null;
  const [, sign, days, time, hours, minutes, seconds, fraction = ''] = match;
  const hasTime = hours !== undefined || minutes !== undefined || seconds !== undefined;
  if ((days === undefined && !hasTime) || (time !== undefined && !hasTime)) return null;
  const part = Number(`0.${fraction}0`) * 1000 * (seconds?.startsWith('-') ? -1 : 1);
  const ms =
    Number(days ?? 0) * DAY_MS +
    Number(hours ?? 0) * 3_600_000 +
    Number(minutes ?? 0) * 60_000 +
    Number(seconds ?? 0) * 1000;
  const total = Math.trunc(ms + part) * (sign === '-' ? -1 : 1);
  return Number.isSafeInteger(total) ? total : null;
}
