/** Words the likely cause of a violation and its fix. */

import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { causeIn } from '../brokers/list.ts';
import type { Search } from '../faults/profile.ts';
import { type Cause, isTopic } from '../judge/cause.ts';
import { brokerIn, finalReadOf, scenarioOf } from '../judge/history.ts';
import { attemptsOf } from '../judge/policy.ts';
import type { Sighting } from '../judge/sightings.ts';
import type { Violation } from '../result.ts';
import { scenarioFor } from '../run/case.ts';
import type { Run } from '../run/run.ts';
import { fixOf, ruleOf } from './advice.ts';
import type { Client } from './clients.ts';

export { QUESTIONS } from './advice.ts';

/** The fixes for these causes deduplicate by id. */
const BY_ID: readonly Cause[] = ['marked-early', 'no-deduplication', 'redelivered', 'repeated-call', 'two-instances'];

type Diagnosis = Pick<Violation, 'cause' | 'causeId' | 'fix'> & { readonly question: string };

interface Evidence {
  readonly sighting: Sighting;
  readonly run: Run;
  readonly search: Search;
  readonly client: Client | null;
}

/** Also accepts a sighting whose history has no scenario. */
export function diagnose({ sighting, run, search, client }: Evidence): Diagnosis {
  const { history } = sighting;
  const added = history.some(({ type }) => type === 'scenario') ? [] : [scenarioFor(search, run.fault)];
  return diagnosisOf({ ...sighting, history: [...history, ...added] }, client?.name);
}

export function diagnosisOf(sighting: Sighting, client: string | undefined): Diagnosis {
  const causeId = causeIn(sighting);
  const { fault, habits, setup } = scenarioOf(sighting.history);
  const broker = brokerIn(sighting.history);
  const [question, cause] = ruleOf(causeId, broker);
  const { effect } = sighting.finding;
  const isBookkeeping = sighting.kind !== 'lost' && effect !== null && setup.bookkeeping.includes(effect);
  const remarks = [
    isBookkeeping && `If ${effect} only records attempts, add --ignore ${shellQuoted(effect!)}.`,
    causeId === 'marked-early' &&
      isTopic(effect) &&
      `A send to ${broker} cannot be part of that step, so use an outbox, or publish also when the id is already recorded. Delete or mark an outbox row only after ${broker} acknowledges it.`,
    habits.isSequence &&
      BY_ID.includes(causeId) &&
      "The messages of a sequence share their entity's id, so deduplicate on an event id or a version.",
    causeId === 'concurrent-handler' &&
      fault.name === 'none' &&
      setup.hasEffectsCommand &&
      'Also check that --effects lists the oldest effect first.',
  ];
  // With several services, the client that was seen may be that of another one.
  const fix = fixOf(
    causeId,
    setup.services === 1 ? client : undefined,
    attemptsOf(sighting.history, sighting.id),
    broker,
  );
  return { cause: cause + extentOf(sighting), causeId, fix: [fix, ...remarks.filter(Boolean)].join(' '), question };
}

/** A service may deduplicate its main work, and not a counter beside it. */
function extentOf({ kind, findings, history }: Sighting): string {
  const affected = new Set(findings.flatMap(({ effect }) => effect ?? []));
  const hasOthers = finalReadOf(history).effects.some(({ name }) => !affected.has(name));
  return kind === 'duplicated' && affected.size > 0 && hasOthers
    ? ` In this run, that affected only ${[...affected].join(', ')}.`
    : '';
}
