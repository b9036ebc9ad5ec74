/**
 * The lab `design`: a message queue designed as in an interview (C97), from an array to copies that agree. Each queue is broken by the mishap that the next one cures.
 *
 * Invariant: the queues of `steps/` are whole: they run over the broker's own ports, in the simulator and on real files.
 */
import type { Lab } from '../../kit/lab.ts';
import { quotedCode } from '../../kit/quoted-code.ts';
import { SCENARIOS } from './scenarios.ts';

export const lab: Lab = {
  name: 'design',
  title: 'A message queue, step by step',
  question: 'Design a message queue yourself.',
  claims: ['C97'],
  scenarios: SCENARIOS,
  conclusions: [
    {
      claim: 'C97',
      verdict: 'conditional',
      scope:
        'true when the answer waits for a second machine, leaders have numbers and messages have numbers: partitions, sequential writes, copies and an election alone still lose and repeat',
    },
  ],
  text: { en: new URL('./text.en.md', import.meta.url) },
  figures: async (context) => (await import('./figures.ts')).designFigures(context),
  code: quotedCode(import.meta.url, {
    'steps/1-array.ts': ['array'],
    'steps/2-file.ts': ['file'],
    'steps/3-flush.ts': ['flush'],
    'steps/4-offsets.ts': ['offsets'],
    'steps/5-partitions.ts': ['partitions'],
    'steps/6-copies.ts': ['copies'],
    'steps/7-epochs.ts': ['epochs'],
    'steps/8-numbers.ts': ['numbers'],
  }),
  limits: [
    'The process that names the leader is hit by no fault: in a real queue it is a quorum of its own.',
    'Of three machines one at a time loses its disk. When two do before a third has the order, it is gone, here as anywhere.',
    'A log is kept in memory as well and never deleted; a consumer of a partition is not replaced by another. The broker of this project does both.',
  ],
};
