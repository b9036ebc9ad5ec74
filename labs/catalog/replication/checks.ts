import type { Check } from '../../kit/checkers/check.ts';

/** Drops findings that Kafka allows, such as a consumer that rewinds after a rebalance, or interleaved writes. */
export function withoutLegal(check: Check): Check {
  return {
    names: check.names,
    apply: (history) =>
      check.apply(history).map((result) => ({
        ...result,
        findings: result.findings.filter((finding) => !finding.legal),
      })),
  };
}
