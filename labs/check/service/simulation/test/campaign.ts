/** `npm run generated-services`: checks many correct services, and prints each that does not pass. */
import { parseArgs } from 'node:util';
import fc from 'fast-check';
import { cases } from './designs.ts';
import { checkOf, describe, INCONCLUSIVE_SHARE_MAX, outcomeOf } from './generated.ts';

const REPORT_EVERY = 50;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    cases: { type: 'string', default: '2000' },
    from: { type: 'string', default: '0' },
  },
});
const [seed, count, from] = [values.seed, values.cases, values.from].map(Number) as [number, number, number];
const counts = { pass: 0, inconclusive: 0, fail: 0, error: 0 };
let faults = 0;
const sample = fc.sample(cases, { seed, numRuns: from + count, unbiased: true }).slice(from);

for (const [at, each] of sample.entries()) {
  const [outcome, text, tried] = await checkOf(each).then(
    (result) => [outcomeOf(result), describe(result), result.faults.tried] as const,
    (error: Error) => ['error', error.stack, 0] as const,
  );
  counts[outcome]++;
  faults += tried;
  const replay = `Replay: npm run generated-services -- --seed ${seed} --from ${from + at} --cases 1`;
  if (outcome !== 'pass') console.log([JSON.stringify(each), text, replay].join('\n  '));
  if ((at + 1) % REPORT_EVERY > 0 && at + 1 < count) continue;
  const { user, system } = process.cpuUsage();
  const times = `${Math.round(process.uptime())} s, ${Math.round((user + system) / 1e6)} s of CPU time`;
  console.log(`${at + 1} of ${count}: ${JSON.stringify(counts)}, ${faults} faults, ${times}`);
}
process.exitCode = counts.fail + counts.error > 0 || counts.inconclusive > INCONCLUSIVE_SHARE_MAX * count ? 1 : 0;
