/** `npm run generated-services`: checks many services, and prints each whose verdict does not match its damage. */
import { parseArgs } from 'node:util';
import { BUGS, bugOf } from './bugs.ts';
import { buggyCase, correctCase } from './cases.ts';
import {
  isAcceptable,
  isExpected,
  type Outcome,
  outcomeWithBug,
  outcomeWithoutBug,
  summaryOf,
  tableOf,
} from './outcomes.ts';
import { trialOf } from './trial.ts';

const REPORT_EVERY = 50;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    cases: { type: 'string', default: '2000' },
    from: { type: 'string', default: '0' },
    bugs: { type: 'boolean', default: false },
    bug: { type: 'string' },
    whole: { type: 'boolean', default: false },
  },
});
const [seed, count, from] = [values.seed, values.cases, values.from].map(Number) as [number, number, number];
if (![seed, count - 1, from].every((each) => Number.isInteger(each) && each >= 0))
  throw new Error('--seed and --from must be whole numbers, and --cases at least 1');
const only = BUGS.find((each) => each === values.bug);
if (only !== values.bug) throw new Error(`--bug must be one of ${BUGS.join(', ')}`);
const hasBugs = values.bugs || values.bug !== undefined;
const flags = [
  values.bugs && '--bugs',
  values.bug && `--bug ${values.bug}`,
  values.whole && '--whole',
  `--seed ${seed}`,
];
const command = `npm run generated-services -- ${flags.filter(Boolean).join(' ')}`;

const outcomes: Outcome[] = [];
const byBug = new Map(BUGS.map((bug) => [bug, [] as Outcome[]]));
let faults = 0;

for (let at = 0; at < count; at++) {
  const sampled = hasBugs ? buggyCase(seed, from + at, only) : correctCase(seed, from + at);
  const each = values.whole ? { ...sampled, check: { jobs: sampled.check.jobs } } : sampled;
  const [bug, trial] = [bugOf(each.design), await trialOf(each)];
  const outcome = (hasBugs ? outcomeWithBug : outcomeWithoutBug)(trial);
  outcomes.push(outcome);
  if (bug !== undefined) byBug.get(bug)!.push(outcome);
  faults += trial.faults;
  if (!isExpected(outcome) || count === 1) {
    const head = `Case ${from + at} (${bug ?? 'correct'}): ${outcome}`;
    const damage = trial.damage.map((line) => `Damage: ${line}`);
    const replay = `Replay: ${command} --from ${from + at} --cases 1`;
    console.log(
      [head, JSON.stringify(each), ...damage, `Verdict: ${trial.verdict}`, ...trial.lines, replay].join('\n  '),
    );
  }
  if ((at + 1) % REPORT_EVERY > 0 && at + 1 < count) continue;
  const { user, system } = process.cpuUsage();
  const times = `${Math.round(process.uptime())} s, ${Math.round((user + system) / 1e6)} s of CPU time`;
  console.log(`${at + 1} of ${count}: ${summaryOf(outcomes)} (${faults} faults, ${times})`);
}
if (hasBugs) console.log(`\n${tableOf(byBug)}`);
process.exitCode = isAcceptable(outcomes) ? 0 : 1;
