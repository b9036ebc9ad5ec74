import { answerOf } from '@mqlab/bench/capacity/answer.ts';
import { hardwareOf } from '@mqlab/bench/capacity/input/hardware.ts';
import { expect, test } from 'vitest';
import { adviceTexts, dollars } from './page/planner-advice.ts';
import { PLANNER_WORDS } from './page/planner-words.ts';

test.each([
  [
    'largeBatches',
    { ingress: '200MB/s', retention: '1h', consumerGroups: '3', provider: 'azure', tls: true, optimize: true },
  ],
  ['enoughReplicas', { ingress: '100MB/s', replicas: '2', optimize: true }],
  ['otherDisks', { ingress: '100MB/s', instance: 'm7g.2xlarge', diskSize: '2TB' }],
] as const)('the form gives the same advice as the command: %s', async (name, flags) => {
  const answer = await answerOf(flags);
  const space = 'optimize' in flags ? hardwareOf(flags).space : null;
  for (const words of Object.values(PLANNER_WORDS))
    expect(adviceTexts({ ...answer, alternatives: answer.alternatives ?? [], space }, words).join()).toContain(
      dollars(answer.advice[name]!.dollarsPerMonth!),
    );
});
