/** Judges C02, C03, C08, C112 and C113 from simulated runs. Virtual time has no noise. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import type { Peak, Simulated } from './simulate.ts';

/** An effect counts if it is at least an order of magnitude. */
const FACTOR_MIN = 10;
/** The service is overloaded if at least this share of the requests fails. */
const FAILED_SHARE_MIN = 0.5;
/** The consumer has fallen behind if its lag reaches this many records. */
const LAG_MIN = 100;

const ms = (value: number): string => formatQuantity(Math.round(value), 'ms');

function absorbsPeak(alone: Peak, queued: Peak): boolean {
  return alone.sent > 0 && alone.failed >= FAILED_SHARE_MIN * alone.sent && queued.sent > 0 && queued.failed === 0;
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Simulated>[] = [
  {
    claim: 'C02',
    expected: ['conditional'],
    judge: ({ calls, queue }) => {
      const isFast = (tookMs: number): boolean => tookMs * FACTOR_MIN <= calls.answeredMs;
      return {
        verdict: verdictIf(isFast(queue.answeredMs), isFast(queue.doneMs) ? 'confirmed' : 'conditional'),
        scope:
          `the caller waited ${ms(calls.answeredMs)} with direct calls and ${ms(queue.answeredMs)} with a queue; ` +
          `the queued work finished after ${ms(queue.doneMs)}`,
      };
    },
  },
  {
    claim: 'C03',
    expected: ['conditional'],
    judge: ({ peakAlone, peakQueued }) => ({
      verdict: verdictIf(absorbsPeak(peakAlone, peakQueued), peakQueued.recoveredMs > 0 ? 'conditional' : 'confirmed'),
      scope:
        `${peakAlone.failed} of ${peakAlone.sent} requests failed without a queue and ${peakQueued.failed} of ` +
        `${peakQueued.sent} with one; the backlog took ${ms(peakQueued.recoveredMs)} to drain after the peak`,
    }),
  },
  {
    claim: 'C08',
    expected: ['confirmed'],
    judge: ({ peakAlone, peakQueued, idleFetches: { '0': short, '500': long } }) => ({
      verdict: verdictIf(absorbsPeak(peakAlone, peakQueued) && short > FACTOR_MIN * long, 'confirmed'),
      scope:
        `${peakAlone.failed} requests failed when pushed to the service and ${peakQueued.failed} when it pulled them; ` +
        `an idle consumer sent ${short} fetch requests per second without long polling and ${long} with it`,
    }),
  },
  {
    claim: 'C112',
    expected: ['refuted'],
    judge: ({ consumerStalls: { lagMax, blockedMs, failed } }) => ({
      verdict: lagMax < LAG_MIN ? 'inconclusive' : verdictIf(blockedMs > 0 || failed > 0, 'confirmed'),
      scope: `the lag reached ${lagMax} records, the longest send blocked for ${ms(blockedMs)}, and ${failed} sends failed`,
    }),
  },
  {
    claim: 'C113',
    expected: ['refuted'],
    judge: ({ brokerStalls: { blockedMs, failed } }) => ({
      verdict: verdictIf(blockedMs === 0, 'confirmed'),
      scope: `while the broker was stalled, the longest send blocked for ${ms(blockedMs)}, and ${failed} sends failed`,
    }),
  },
];
