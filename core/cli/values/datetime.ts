import { javaDurationMs } from '../../support/java-duration.ts';
import { UsageError } from '../../support/usage-error.ts';

/** Parses ISO 8601 times and durations, as Kafka's scripts do. The default time zone is UTC. */
const TIME = /^(\d{4})-(\d{2})-(\d{2})(?:T(\d{2}):(\d{2})(?::(\d{2})(?:[.,](\d{1,9}))?)?(Z|[+-]\d{2}(?::?\d{2})?)?)?$/i;

/** Milliseconds since the epoch. */
export function timeOf(flag: string, text: string): number {
  const match = TIME.exec(text.trim());
  const refused = new UsageError(
    `${flag} ${text}: expected YYYY-MM-DDThh:mm:ss.sss with an optional zone such as Z or +08:00 (default: UTC)`,
  );
  if (match === null) throw refused;
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map((part) => Number(part ?? 0)) as number[];
  const milliseconds = Number((match[7] ?? '').slice(0, 3).padEnd(3, '0'));
  const date = new Date(Date.UTC(year!, month! - 1, day, hour, minute, second, milliseconds));
  date.setUTCFullYear(year!); // Date.UTC would map years below 100 to the 1900s.
  const isReal =
    date.getUTCMonth() === month! - 1 && date.getUTCDate() === day && hour! < 24 && minute! < 60 && second! < 60;
  const [zoneHours, zoneMinutes] = [match[8]?.slice(1, 3), match[8]?.slice(3).replace(':', '')];
  if (!isReal || Number(zoneHours || 0) > 18 || Number(zoneMinutes || 0) > 59) throw refused;
  const sign = match[8]?.startsWith('-') ? -1 : 1;
  return date.getTime() - sign * (Number(zoneHours || 0) * 60 + Number(zoneMinutes || 0)) * 60_000;
}

/** Parses a duration such as `P1DT2H30M` to milliseconds. */
export function durationOf(flag: string, text: string): number {
  const ms = javaDurationMs(text.trim());
  if (ms === null) throw new UsageError(`${flag} ${text}: expected PnDTnHnMnS, such as PT1H30M or P7D`);
  return ms;
}
