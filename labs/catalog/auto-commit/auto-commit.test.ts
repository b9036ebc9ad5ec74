/** What holds breaks when the code that it cures stands in its place. */
import { expect, test } from 'vitest';
import { violationsIn } from '../../kit/test/simulated-plans.ts';
import { APPLICATIONS, type ApplicationName, PARTS, scenarioFrom } from './scenarios.ts';

const withoutFix: readonly [keyof typeof PARTS, ApplicationName, string][] = [
  ['finish-batch', 'leave-mid-batch', 'EFFECT-LOSS'],
  ['commit-finished', 'hand-over', 'COMMIT-SAFE'],
  ['commit-each', 'commit-in-batch', 'COMMIT-SAFE'],
  ['async-then-sync', 'async-only', 'EFFECT-DUPLICATE'],
];

test.each(withoutFix)('%s with the code of %s in its place: %s', async (id, other, violation) => {
  expect(await violationsIn(scenarioFrom(PARTS[id], APPLICATIONS[other]), 150)).toContain(violation);
});
