/** Parses the ISO 8601 durations of Kafka's settings and tools, which are read by `java.time.Duration.parse`. */

const DURATION = /^([+-]?)P(?:([+-]?\d+)D)?(T(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+)(?:[.,](\d{0,9}))?S)?)?$/i;

/**
 * Parses `P2DT3H4M5.5S` into whole milliseconds. The duration and each of its parts may have a sign.
 *
 * @returns Null if Java rejects the text, or if the duration is negative or above 2^53 − 1 ms.
 */
export function javaDurationMs(text: string): number | null {
  const [, sign, days, time, hours, minutes, seconds, fraction = ''] = DURATION.exec(text) ?? [];
  // Java rejects a T without a time only in upper case.
  if (time === 'T' || (days ?? hours ?? minutes ?? seconds) === undefined) return null;
  const wholeMinutes = (BigInt(days ?? 0) * 24n + BigInt(hours ?? 0)) * 60n + BigInt(minutes ?? 0);
  const sumNs = wholeMinutes * 60_000_000_000n + BigInt((seconds ?? '') + fraction.padEnd(9, '0'));
  const ns = sign === '-' ? -sumNs : sumNs;
  const ms = Number(ns / 1_000_000n);
  return ns >= 0n && Number.isSafeInteger(ms) ? ms : null;
}
