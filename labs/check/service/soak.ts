/**
 * Continues a check that has passed, with new seeds and longer outages.
 *
 * Invariant: each round has a new broker and new instances, and leaves only its result behind. Memory and the cost of
 * reading the effects therefore do not grow with the length of the soak.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { CLOCK } from './clock.ts';
import type { CheckProgress } from './options.ts';
import { CheckSetupError, type ServiceResult } from './result.ts';
import type { Settings } from './rig/setup.ts';
import { SOAK_ROUND_MS } from './timing.ts';

/** @param round Runs plans for about that long. */
export async function soak(
  first: ServiceResult,
  settings: Pick<Settings, 'soakMs' | 'timeLimitMs' | 'onProgress' | 'signal'>,
  round: (changes: Partial<Settings>, ms: number) => Promise<ServiceResult>,
): Promise<ServiceResult> {
  let result = first;
  for (let leftMs = settings.soakMs; leftMs > 0 && result.verdict === 'pass';) {
    const ms = leftMs / Math.ceil(leftMs / SOAK_ROUND_MS);
    const endMs = CLOCK.now() + leftMs;
    const { faults } = result;
    const onProgress = ({ tried, total, text, finding, notice }: CheckProgress): void =>
      settings.onProgress?.({
        tried: faults.tried + tried,
        total: faults.total + total,
        ...(finding && { finding }),
        ...(notice && { notice }),
        text: `soak: ${text}`,
        secondsLeft: Math.max(0, Math.round((endMs - CLOCK.now()) / 1000)),
      });
    try {
      const next = await round({ timeLimitMs: settings.timeLimitMs + ms, onProgress }, ms);
      result = merged(result, next);
      leftMs -= 1000 * next.seconds;
    } catch (error) {
      if (settings.signal?.aborted)
        return { ...result, verdict: 'inconclusive', reason: 'The soak was interrupted.', isInterrupted: true };
      if (!(error instanceof CheckSetupError)) throw error;
      return { ...result, verdict: 'inconclusive', reason: `The soak could not continue. ${error.message}` };
    }
  }
  return result;
}

function merged(a: ServiceResult, b: ServiceResult): ServiceResult {
  const sum = (of: (result: ServiceResult) => number): number => Math.round(10 * (of(a) + of(b))) / 10;
  const distinct = <T>(all: readonly T[], keyOf: (each: T) => string): T[] =>
    [...groupBy(all, keyOf).values()].map((same) => same.at(-1)!);
  const weaker = b.effects.filter(({ observed }) => observed !== 'exactly once');
  const marks = [...new Set([a, b].flatMap(({ otherOutcomes }) => otherOutcomes?.marks ?? []))];
  const count = (key: 'messages' | 'total'): number => sum(({ otherOutcomes }) => otherOutcomes?.[key] ?? 0);
  return {
    ...a,
    ...(marks.length > 0 && { otherOutcomes: { messages: count('messages'), total: count('total'), marks } }),
    verdict: b.verdict,
    reason: b.reason,
    ...(b.isInterrupted && { isInterrupted: true, reasonId: b.reasonId }),
    ...(b.overdue && { overdue: b.overdue }),
    violations: b.violations,
    accepted: (a.accepted ?? []).map((each, at) => (b.accepted?.[at]?.status === 'occurred' ? b.accepted[at] : each)),
    warnings: distinct([...a.warnings, ...b.warnings], ({ text }) => text),
    effects: distinct([...a.effects, ...weaker], ({ name }) => name),
    unjudged: distinct([...a.unjudged, ...b.unjudged], ({ name }) => name),
    runs: [...a.runs, ...b.runs],
    deadLetters: sum(({ deadLetters }) => deadLetters),
    badDeadLetters: sum(({ badDeadLetters }) => badDeadLetters),
    faults: { tried: sum(({ faults }) => faults.tried), total: sum(({ faults }) => faults.total) },
    limits: {
      ...a.limits,
      outageSeconds: Math.max(a.limits.outageSeconds, b.limits.outageSeconds),
      ...(b.limits.brokerOutageSeconds !== undefined && {
        brokerOutageSeconds: Math.max(a.limits.brokerOutageSeconds ?? 0, b.limits.brokerOutageSeconds),
      }),
      uptimeSeconds: Math.max(a.limits.uptimeSeconds ?? 0, b.limits.uptimeSeconds ?? 0),
      lateSeconds: Math.max(a.limits.lateSeconds, b.limits.lateSeconds),
      soakSeconds: Math.round((a.limits.soakSeconds ?? 0) + b.seconds),
    },
    serviceLimits: a.serviceLimits.map(
      (own) => b.serviceLimits.find(({ name, status }) => name === own.name && status === 'crossed') ?? own,
    ),
    seconds: sum(({ seconds }) => seconds),
    starts: sum(({ starts }) => starts),
    time: {
      startup: sum(({ time }) => time.startup),
      faults: sum(({ time }) => time.faults),
      other: sum(({ time }) => time.other),
      ...(a.time.server !== undefined && { server: sum(({ time }) => time.server ?? 0) }),
    },
  };
}
