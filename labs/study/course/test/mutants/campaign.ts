/** `npm run course-mutants [-- PREFIX…]` grades the mutants whose names start so, and by default all of them. */
import { HARMLESS } from './harmless.ts';
import { failureOf, MUTANTS } from './mutants.ts';

const OPTIONS = { timeoutMs: 3000, isSerial: false };

const prefixes = process.argv.slice(2);
const chosen = MUTANTS.filter(({ name }) => prefixes.length === 0 || prefixes.some((each) => name.startsWith(each)));
if (chosen.length === 0) throw new Error(`No mutant starts with that. Expected a prefix such as "5 log.cjs roll".`);
const counts = { failed: 0, harmless: 0, SURVIVED: 0, 'FAILED ALTHOUGH HARMLESS': 0 };
for (const mutant of chosen) {
  const [failure, reason] = [await failureOf(mutant, OPTIONS), HARMLESS.get(mutant.name)];
  const result = failure ? (reason ? 'FAILED ALTHOUGH HARMLESS' : 'failed') : reason ? 'harmless' : 'SURVIVED';
  counts[result]++;
  console.log(
    `${result}\t${mutant.name}\t${failure ? `${failure.kind} in stage ${failure.plan.stage}` : (reason ?? '')}`,
  );
}
console.log(`${chosen.length} mutants:`, counts);
process.exitCode = counts.failed + counts.harmless === chosen.length ? 0 : 1;
