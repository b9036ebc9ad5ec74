// Trims a saved history to one run, and adds it to the tests. See labs/docs/check-history.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scenarioOf } from '../../judge/history.ts';
import { historyText, parseHistory } from '../format.ts';
import { DIRECTORY, type Kept, resultOf } from './kept.ts';

/** The others are false where they are absent. */
const REQUIRED_FLAGS = ['isAcknowledged'];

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
const small: Kept = JSON.parse(JSON.stringify({ ...whole, expected }), (key, value) => {
  if (value === false && !REQUIRED_FLAGS.includes(key)) return undefined;
  return typeof value === 'number' && key.endsWith('Ms') ? Number(value.toFixed(1)) : value;
});
const result: Kept = resultOf(small) === expected ? small : { ...whole, expected };
writeFileSync(join(DIRECTORY, `${name}.json`), historyText(result));
console.log(`${name}: ${expected}`);
