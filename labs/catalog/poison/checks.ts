/** Checks that one failing message does not block other customers. */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import { countEffects } from '../../kit/checkers/effects.ts';
import type { HistoryIndex } from '../../kit/checkers/index-history.ts';
import { ORDERS } from './app/retry-topics.ts';

/** Longer than any processing, crash and rebalance in a run, and shorter than the bug lasts. */
const PATIENCE_MS = 4_000;

/** The stored orders with their send and completion times. An unprocessed order completes at infinity. */
export function ordersOf(index: HistoryIndex) {
  const timeOf = (operation: number): number => index.history.operations[operation]!.time;
  const stored = index.sends.filter(({ data, outcome }) => data.topic === ORDERS && outcome === 'ok');
  return stored.map(({ data: { key, value }, end }) => {
    const done = countEffects(index).get(value)?.first ?? null;
    const doneMs = done === null ? Number.POSITIVE_INFINITY : timeOf(done);
    return { key, value, end: end!, sentMs: timeOf(end!), done, doneMs };
  });
}

/** LIVENESS: a message must not wait behind another customer's failing message. */
export const othersGoOn: Check = oneCheck('LIVENESS', (index, findings) => {
  const failed = index.calls.find(({ data, outcome }) => data.type === 'effect' && outcome === 'fail');
  if (failed?.data.type !== 'effect') return;
  const { key: troubled, value: before } = failed.data;
  for (const { key, value, end, sentMs, done, doneMs } of ordersOf(index)) {
    if (key === troubled || done === null || doneMs - sentMs <= PATIENCE_MS) continue;
    findings.add(
      { operations: [end, failed.end!, done], values: [before, value] },
      () => `${value} waited ${Math.round(doneMs - sentMs)} ms behind ${before}, which belongs to another customer.`,
    );
  }
});
