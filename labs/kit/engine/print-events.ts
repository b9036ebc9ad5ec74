/**
 * `npm run story -- TOKEN [SCENARIO [PLAN]]` prints what an author needs to write a story: the plan, the events, the
 * anomalies, and the line that pins the run. SCENARIO and PLAN (JSON) replace those of the token.
 */

import { loadLab } from '../registry.ts';
import { eventLine } from '../story/events.ts';
import { parseReplayToken } from './replay-token.ts';
import { runToken } from './run-token.ts';

const [token, scenario, plan] = process.argv.slice(2);
if (token === undefined) {
  console.error('Usage: npm run story -- TOKEN [SCENARIO [PLAN]]');
  process.exit(2);
}
const run = await runToken(token, loadLab, { scenario, plan: plan === undefined ? undefined : JSON.parse(plan) });
const replay = parseReplayToken(run.token);
console.log(`Plan: ${JSON.stringify(replay.plan)}`);
for (const operation of run.history.operations)
  console.log(`${operation.time.toFixed(0).padStart(6)} ms  ${eventLine(operation)}`);
console.log(`Anomalies: ${run.outcome.violations.join(', ') || 'none'}`);
console.log(`Scenario \`${replay.lab}/${replay.scenario}\`, replay \`${run.token}\``);
