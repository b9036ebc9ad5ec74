/** Checks for a gap once at startup, and then consumes with auto.offset.reset=earliest. */
import { type Application, consume } from './application.ts';

// #excerpt check-first
export async function checkFirst(application: Application): Promise<never> {
  const { committed, start } = await application.bounds();
  if (start > committed) application.alarm(committed, start);
  return consume(application);
}
// #end

/** The same, and it backfills everything since the last effect from the source. */
// #excerpt refill-by-time
export async function refillByTime(application: Application): Promise<never> {
  const { bounds, alarm, source, ledger } = application;
  const { committed, start } = await bounds();
  if (start > committed) {
    alarm(committed, start);
    for (const row of await source.since(ledger.lastSavedAtMs)) await ledger.save(row);
  }
  return consume(application);
}
// #end
