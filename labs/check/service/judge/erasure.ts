/** Recognizes an effect that was stored, and then overwritten, or deleted with its table. */
import { eventsOf, type History } from './history.ts';

const OF_TABLE = /^\s*(drop table|truncate)\b/i;
const OF_EVERYTHING = /^\s*(flushdb|flushall)\b/i;

export function overwrittenIn(history: History): Set<string> {
  return new Set(eventsOf(history, 'request').flatMap(({ overwrites = [] }) => overwrites));
}

/** Whether an effect can be what is stored at a URL or an object key. */
export function isLocated(effect: string | null): boolean {
  return effect === 'effects' || /\bPUT \/|^\S+\/\*/.test(effect ?? '');
}

/** Whether a write of the message to the effect's table succeeded, and another instance then emptied that table. */
export function isErased(history: History, id: string, effect: string | null): boolean {
  const table = /^\w+/.exec(effect ?? '')?.[0];
  const namesTable = (text: string): boolean => text.split(/\W+/).some((word) => word === table);
  const erases = (text: string): boolean => OF_EVERYTHING.test(text) || (OF_TABLE.test(text) && namesTable(text));
  const done = eventsOf(history, 'request').filter(({ outcome, isError }) => outcome !== undefined && !isError);
  const at = done.findLastIndex(({ ids, label }) => ids.includes(id) && !/^select/i.test(label) && namesTable(label));
  return (
    at >= 0 &&
    done.slice(at).some(({ process, label }) => process !== done[at]!.process && label.split(';').some(erases))
  );
}
