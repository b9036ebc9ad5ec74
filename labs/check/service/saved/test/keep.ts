// Trims a saved history to one run, and adds it to the tests. See ../README.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { finalReadOf, scenarioOf } from '../../judge/history.ts';
import { sightingsIn } from '../../judge/sightings.ts';
import { historyText, parseHistory } from '../format.ts';
import { DIRECTORY, type Kept, resultOf } from './kept.ts';

/** The others are false where they are absent. */
const REQUIRED_FLAGS = ['isAcknowledged'];
const FIRST_MESSAGES = 6;

const [file, name, fault = ''] = process.argv.slice(2);
if (file === undefined || name === undefined) {
  console.error('Usage: npm run keep-history -- FILE NAME [FAULT]');
  process.exit(2);
}
const saved = parseHistory(readFileSync(file, 'utf8'), file);
const run = saved.runs.find(({ events }) => scenarioOf(events).fault.name.startsWith(fault));
if (run === undefined) throw new Error(`${file} has no run with the fault ${fault}`);
const whole = { ...saved, runs: [{ ...run, events: run.events.filter(({ type }) => type !== 'log') }] };
const expected = resultOf(whole);
const result = [withoutBystanders, compacted].reduce<Kept>(
  (kept, reduce) => (resultOf(reduce(kept)) === expected ? reduce(kept) : kept),
  { ...whole, expected },
);
writeFileSync(join(DIRECTORY, `${name}.json`), historyText(result));
console.log(`${name}: ${expected}`);

function compacted(kept: Kept): Kept {
  return JSON.parse(JSON.stringify(kept), (key, value) => {
    if (value === false && !REQUIRED_FLAGS.includes(key)) return undefined;
    return typeof value === 'number' && key.endsWith('Ms') ? Number(value.toFixed(1)) : value;
  });
}

/** Leaves out the steady traffic around a violation. In a run that passes, any message may be the one that matters. */
function withoutBystanders(kept: Kept): Kept {
  const { events } = kept.runs[0]!;
  const damaged = sightingsIn(events).flatMap(({ ids }) => ids);
  if (damaged.length === 0) return kept;
  const later = finalReadOf(events).messages.slice(FIRST_MESSAGES);
  const others = new Set(later.map(({ id }) => id).filter((id) => !damaged.includes(id)));
  const isOther = (item: unknown): boolean => {
    const { id, ids, records = ids } = Object(item);
    return others.has(id ?? item) || (records?.length > 0 && records.every(isOther));
  };
  return JSON.parse(
    JSON.stringify(kept, (key, value) =>
      others.has(key) ? undefined : Array.isArray(value) ? value.filter((item) => !isOther(item)) : value,
    ),
  );
}
