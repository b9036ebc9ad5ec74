/** Builds the result from a finished search. All text that came from the service or from an address is masked here. */

import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import { POLL_RECORDS } from '../faults/backlog.ts';
import { FALLBACK } from '../faults/fallback.ts';
import { retiresGracefully } from '../faults/instances.ts';
import { pluginOf } from '../faults/list.ts';
import { messageMsOf } from '../faults/profile.ts';
import { coverageOf, guaranteesOf } from '../judge/coverage.ts';
import type { ServiceResult, Violation, Warning } from '../result.ts';
import { nameOf, perMessageOf } from '../rig/effect-source.ts';
import { guaranteeOf } from '../rig/expectations.ts';
import type { Confirmed } from '../search/confirm.ts';
import { type Fault, faultName } from '../search/fault.ts';
import type { FaultSearch } from '../search/search.ts';
import { clientOf } from './clients.ts';
import { explained, warningOf } from './explain.ts';
import { cutLogLine } from './story.ts';

export function resultOf(
  search: FaultSearch,
  tokenFor: (fault: Fault) => string,
  discovered: readonly string[],
): ServiceResult {
  const { rig, feed, profile, faults, interruption, examiner } = search;
  const { settings } = rig;
  const mask = (text: string): string => rig.mask(text);
  const client = clientOf(rig.conversation.traits.clientNames, rig.framework);
  const violationOf = ({ run, sighting, reproduced, attempts }: Confirmed): Violation => {
    const isFaultless = !sighting.history.some(({ type }) => type === 'fault');
    const lastLines = (rig.latest?.output ?? []).filter((line) => line.trim() !== '').slice(-5);
    return {
      ...explained(sighting, client?.name, mask),
      reproduced,
      attempts,
      replay: tokenFor({ ...run.fault, ...(retiresGracefully(search) && { isGraceful: true }) }),
      messages: Math.min(run.size, run.batch.length),
      ...(isFaultless && { log: lastLines.map((line) => cutLogLine(mask(line))) }),
    };
  };
  const confirmed = [...search.found.values()].sort((a, b) => b.reproduced - a.reproduced);
  const violations = confirmed.map(violationOf);
  const warned = examiner.warned.map(
    (each): Warning => ({ ...warningOf(each.sighting, client?.name), replay: violationOf(each).replay }),
  );
  const effects = [
    ...rig.sources.map((each) => ({
      name: nameOf(each),
      perMessage: perMessageOf(each),
      lenient: each.allowsDuplicates,
    })),
    ...rig.totals.effects.map(({ name, perMessage, allowsDuplicates }) => ({
      name,
      perMessage,
      lenient: allowsDuplicates,
    })),
  ].map(({ name, perMessage, lenient }) => ({
    name,
    perMessage: mask(perMessage),
    guarantee: guaranteeOf(name, settings, lenient),
  }));
  const { tried, total } = coverageOf(faults);
  const { backlog, outageMs } = profile.limits;
  const { pollIntervalMs } = rig.conversation.traits;
  const smallBacklog =
    backlog > 0 && backlog <= POLL_RECORDS
      ? [
          `A backlog of over ${POLL_RECORDS} messages, the default of max.poll.records: at ${Math.round(messageMsOf(profile))} ms per message, it was scaled to ${backlog} messages.`,
        ]
      : [];
  const totalMs = rig.clock.real() - rig.startedAtMs;
  const { startup, faults: inFaults } = rig.spentMs;
  const broken = confirmed.flatMap(({ sighting }) =>
    sighting.findings.map((each) => ({
      ...each,
      ids:
        each.isAnonymous && each.ids.length > 1
          ? each.ids
          : [each.ids.find((id) => id === sighting.id) ?? each.ids[0]!],
    })),
  );
  const failsOnWarning = settings.strict === true && profile.warnings.length > 0;
  return {
    verdict:
      violations.length > 0 ? 'fail' : interruption === null ? (failsOnWarning ? 'fail' : 'pass') : 'inconclusive',
    violations,
    warnings: [...profile.warnings, ...warned].map((each) => ({ ...each, text: mask(each.text) })),
    deadLetters: feed.sent.filter(({ deadLetter }) => deadLetter !== undefined).length,
    effects: guaranteesOf(effects, broken, [...examiner.deviations.values()]).map((each) => ({
      ...each,
      observed: mask(each.observed),
    })),
    unjudged: rig.accounts.rows.map((each) => ({ ...each, name: mask(each.name) })),
    retries: [...search.policies.values()],
    faults: { tried, total },
    limits: {
      outageSeconds: secondsOf(outageMs),
      backlogMessages: backlog,
      lateSeconds: secondsOf(examiner.lateMs),
      ...(Number.isFinite(pollIntervalMs) && { pollIntervalSeconds: secondsOf(pollIntervalMs) }),
    },
    seconds: secondsOf(totalMs),
    service: settings.service,
    commands: settings.services.map(({ command }) =>
      mask(typeof command === 'string' ? command : command.map(shellWord).join(' ')),
    ),
    discovered: [...discovered, ...rig.deadLetters.guesses].map(mask),
    expect: settings.expect,
    ordered: settings.ordered ?? false,
    ...(settings.sequence === undefined ? {} : { sequenceLength: settings.sequence.length }),
    client: client?.title ?? null,
    reason: violations.length > 0 || interruption === null ? null : mask(interruption),
    runs: faults.map(({ fault, outcome, reason, ms }) => ({
      fault: faultName(fault),
      kind: fault.kind,
      description: descriptionOf(fault),
      outcome,
      ...(reason !== undefined && outcome === 'untried' && { reason: mask(reason) }),
      seconds: secondsOf(ms),
    })),
    points: Object.fromEntries(
      profile.points.flatMap(({ point, label, protocol, service }) =>
        protocol === 'kafka' || label === '' ? [] : [[service ? `${service}/${point}` : point, mask(label)]],
      ),
    ),
    outOfReach: [...search.outOfReach, ...smallBacklog].map(mask),
    time: { startup: secondsOf(startup), faults: secondsOf(inFaults), other: secondsOf(totalMs - startup - inFaults) },
    starts: rig.starts,
  };
}

function descriptionOf({ kind, variant, plan }: Fault): string {
  const { description } = pluginOf(kind);
  if (plan !== undefined)
    return `${description} This plan: ${[...new Set(plan.steps.map((each) => each.kind))].join(', ')}.`;
  if (variant !== FALLBACK) return description;
  return `One message's call keeps failing, and the write that puts it aside ${kind === 'denied' ? 'is denied' : 'fails too'}.`;
}

function secondsOf(ms: number): number {
  return Math.round(ms / 100) / 10;
}
