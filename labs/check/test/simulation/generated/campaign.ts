/** `npm run generated-services`: checks many services, and prints each whose verdict does not match its damage. */
import { parseArgs } from 'node:util';
import { BUGS, bugOf } from './bugs.ts';
import { buggyCase, bugsWith, correctCase } from './cases.ts';
import {
  isAcceptable,
  isExpected,
  type Outcome,
  outcomeWithBug,
  outcomeWithoutBug,
  shareOf,
  summaryOf,
  tableOf,
} from './outcomes.ts';
import { FEATURES, featureOf, hasRule } from './rules.ts';
import { trialOf } from './trial.ts';

const REPORT_EVERY = 50;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    cases: { type: 'string', default: '2000' },
    from: { type: 'string', default: '0' },
    bugs: { type: 'boolean', default: false },
    bug: { type: 'string' },
    rule: { type: 'string' },
    whole: { type: 'boolean', default: false },
  },
});
const [seed, count, from] = [values.seed, values.cases, values.from].map(Number) as [number, number, number];
if (![seed, count - 1, from].every((each) => Number.isInteger(each) && each >= 0))
  throw new Error('--seed and --from must be whole numbers, and --cases at least 1');
const feature = FEATURES.find((each) => each === values.rule);
if (feature !== values.rule) throw new Error(`--rule must be one of ${FEATURES.join(', ')}`);
const possible = bugsWith(feature);
const bugs = possible.filter((each) => each === (values.bug ?? each));
if (bugs.length === 0)
  throw new Error(`--bug must be one of ${possible.join(', ')}${feature ? ` for --rule ${feature}` : ''}`);
const hasBugs = values.bugs || values.bug !== undefined;
const flags = [
  values.bugs && '--bugs',
  values.bug && `--bug ${values.bug}`,
  feature && `--rule ${feature}`,
  values.whole && '--whole',
  `--seed ${seed}`,
];
const command = `npm run generated-services -- ${flags.filter(Boolean).join(' ')}`;

const [plain, withRule]: [Outcome[], Outcome[]] = [[], []];
const byRule = new Map(FEATURES.map((name) => [name, [] as Outcome[]]));
const byBug = new Map(BUGS.map((bug) => [bug, [] as Outcome[]]));
let faults = 0;

for (let at = 0; at < count; at++) {
  const index = from + at;
  const sampled = hasBugs
    ? buggyCase(seed, index, bugs[index % bugs.length], feature)
    : correctCase(seed, index, feature);
  const each = values.whole ? { ...sampled, check: { jobs: sampled.check.jobs } } : sampled;
  const [bug, trial] = [bugOf(each.design), await trialOf(each)];
  const outcome = (hasBugs ? outcomeWithBug : outcomeWithoutBug)(trial);
  (hasRule(each.design) ? withRule : plain).push(outcome);
  byRule.get(featureOf(each.design))!.push(outcome);
  if (bug !== undefined) byBug.get(bug)!.push(outcome);
  faults += trial.faults;
  if (!isExpected(outcome) || count === 1) {
    const head = `Case ${index} (${bug ?? 'correct'}, rule ${featureOf(each.design)}): ${outcome}`;
    const damage = [...trial.damage.map((line) => `Damage: ${line}`), ...trial.stalls.map((line) => `Stuck: ${line}`)];
    const replay = `Replay: ${command} --from ${index} --cases 1`;
    console.log(
      [head, JSON.stringify(each), ...damage, `Verdict: ${trial.verdict}`, ...trial.lines, replay].join('\n  '),
    );
  }
  if ((at + 1) % REPORT_EVERY > 0 && at + 1 < count) continue;
  const { user, system } = process.cpuUsage();
  const times = `${Math.round(process.uptime())} s, ${Math.round((user + system) / 1e6)} s of CPU time`;
  console.log(`${at + 1} of ${count}: ${summaryOf([...plain, ...withRule])} (${faults} faults, ${times})`);
}
console.log(`\n${tableOf('rule', byRule)}\n`);
const inconclusive = (own: readonly Outcome[]): string => `${shareOf(own, 'inconclusive')} of ${own.length}`;
if (hasBugs) console.log(tableOf('bug', byBug));
else console.log(`Inconclusive: ${inconclusive(withRule)} with a business rule, ${inconclusive(plain)} without`);
process.exitCode = isAcceptable(plain, withRule) ? 0 : 1;
