// Compares the verdicts for generated handlers with the truth. See ../../README.md. Exits with 1 if one is wrong.
import { parseArgs } from 'node:util';
import { campaign } from './campaign.ts';
import { STORES, type StoreKind } from './cases.ts';
import { Servers } from './servers.ts';

const { values } = parseArgs({
  options: {
    stores: { type: 'string', default: STORES.join() },
    seed: { type: 'string', default: '1' },
    cases: { type: 'string', default: '500' },
    only: { type: 'string' },
    inconclusive: { type: 'boolean' },
  },
});
const stores = values.stores.split(',') as StoreKind[];
const [seed, from] = [Number(values.seed), Number(values.only ?? 0)];
const count = values.only === undefined ? Number(values.cases) : from + 1;
if (!stores.every((each) => STORES.includes(each)) || ![seed, from, count].every(Number.isInteger) || count < 1) {
  console.error(`Usage: run.ts [--stores ${STORES}] [--seed N] [--cases N | --only N] [--inconclusive]`);
  process.exit(2);
}

const tally = { correct: { pass: 0, fail: 0, inconclusive: 0 }, buggy: { pass: 0, fail: 0, inconclusive: 0 } };
let overruled = 0;
await using servers = new Servers();
for await (const { it, verdict, isWrong, isOverruled, text } of campaign(servers, stores, seed, count, from)) {
  tally[it.bug === 'none' ? 'correct' : 'buggy'][verdict]++;
  overruled += Number(isOverruled);
  if (isWrong || values.only !== undefined || (values.inconclusive && verdict === 'inconclusive')) console.log(text);
}
console.table(tally);
console.log(`In ${overruled} cases, --expect overruled a guess about a counter that follows no field.`);
process.exitCode = tally.correct.fail + tally.buggy.pass === 0 ? 0 : 1;
