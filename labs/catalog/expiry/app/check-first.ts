/** Looks once, at the start, whether something is gone; then consumes with auto.offset.reset=earliest. */
import { type Application, consume } from './application.ts';

// #excerpt check-first
export async function checkFirst(application: Application): Promise<never> {
  const { committed, start } = await application.bounds();
  if (start > committed) application.alarm(committed, start);
  return consume(application);
}
// #end

/** The same, and what the source has of the time since the last effect is taken from there. */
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
