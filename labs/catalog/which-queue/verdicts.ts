/** The expected verdicts of C90 to C93. They allow for differences in hardware. */
import type { ClaimVerdict } from '@mqlab/reports/run-data.ts';
import type { Judgement, MeasuredClaim } from '../../kit/measured-claim.ts';
import { judgeClaims } from './conclusions.ts';
import type { SystemMeasured, WhichQueueMeasured } from './measured.ts';

interface Values extends WhichQueueMeasured {
  /** Results for the systems that did not run. Default: `recorded.json`. */
  readonly recorded?: readonly SystemMeasured[];
}

/** The systems that C93 says lose nothing. mqlab stands in for Kafka in a quick run. */
const LOSSLESS = ['mqlab', 'kafka', 'rocketmq'];

const PARTLY = 'Only some of the products behaved as claimed, and one machine does not settle it.';

function judge(claim: string, values: Values): Judgement & { readonly isNoisy: boolean } {
  const judged = judgeClaims(values, values.recorded).find((each) => each.claim === claim)!;
  return { ...judged, basis: judged.isRecorded ? 'recorded' : 'measured' };
}

function expecting(claim: string, expected: readonly ClaimVerdict[]): MeasuredClaim<Values> {
  return {
    claim,
    expected,
    variant: 'before',
    isTimed: true,
    judge: (values) => {
      const judged = judge(claim, values);
      // A claim that matches for only some of its products has no condition under which it was seen to be true.
      if (judged.verdict === 'conditional')
        return { ...judged, verdict: 'not measurable here', scope: `${PARTLY} ${judged.scope}` };
      return judged.isNoisy && !expected.includes(judged.verdict) ? { ...judged, verdict: 'inconclusive' } : judged;
    },
  };
}

/** One lost message refutes the claim. No number of runs without a loss confirms it. */
function judgeLoss(values: Values): Judgement {
  const judged = judge('C93', values);
  const lossy = values.systems.find(({ name, crash }) => LOSSLESS.includes(name) && crash !== null && crash.lost > 0);
  if (lossy !== undefined) {
    const { lost, confirmed } = lossy.crash!;
    return {
      verdict: 'refuted',
      scope: `${lossy.title} lost ${lost} of ${confirmed} acknowledged messages after kill -9`,
    };
  }
  if (judged.verdict !== 'inconclusive') return judged;
  const scope = `Confirming this needs power failures, because the page cache survives kill -9. ${judged.scope}`;
  return { ...judged, verdict: 'not measurable here', scope };
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  expecting('C90', ['confirmed']),
  expecting('C91', ['refuted']),
  expecting('C92', ['confirmed']),
  { claim: 'C93', expected: ['confirmed'], variant: 'before', judge: judgeLoss },
];
