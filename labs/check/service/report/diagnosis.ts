/** Words the likely cause of a violation and its fix. */

import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { causeIn } from '../brokers/list.ts';
import type { Search } from '../faults/profile.ts';
import { avoidableCauseOf } from '../judge/avoidable.ts';
import { type Cause, isTopic } from '../judge/cause.ts';
import { withoutColumns } from '../judge/columns.ts';
import { unnoticedWriteOf } from '../judge/failed-calls.ts';
import { brokerIn, finalReadOf, scenarioOf } from '../judge/history.ts';
import { attemptsOf } from '../judge/policy.ts';
import type { Sighting } from '../judge/sightings.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { Violation } from '../result.ts';
import { scenarioFor } from '../run/case.ts';
import type { Run } from '../run/run.ts';
import { fixOf, forStore, ruleOf } from './advice.ts';
import type { Client } from './clients.ts';
import { mailFixOf } from './mail-advice.ts';

export { QUESTIONS } from './advice.ts';

/** The fixes for these causes deduplicate by id. */
const BY_ID: readonly Cause[] = ['marked-early', 'no-deduplication', 'redelivered', 'repeated-call', 'two-instances'];
/** The name of `--effects-http`, or of a route. */
const HTTP_EFFECT = /^http$|(^| )(POST|PUT|PATCH|DELETE) \//;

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

export function diagnosisOf(sighting: Sighting, client: string | undefined, lang: Language = 'en'): Diagnosis {
  const causeId = causeIn(sighting);
  const { fault, habits, setup } = scenarioOf(sighting.history);
  const broker = brokerIn(sighting.history);
  const [question, cause] = ruleOf(causeId, broker, lang);
  const { remarks: words, grammar } = PHRASES[lang];
  const { effect } = sighting.finding;
  const isBookkeeping = sighting.kind !== 'lost' && effect !== null && setup.bookkeeping.includes(effect);
  // With several services, the client that was seen may be that of another one.
  const attempts = attemptsOf(sighting.history, sighting.id);
  const general = fixOf(causeId, setup.services === 1 ? client : undefined, attempts, broker, lang);
  const usual = BY_ID.includes(causeId) ? forStore(general, setup.stores?.[effect ?? ''], lang) : general;
  const fix = mailFixOf(sighting, causeId, usual, lang) ?? usual;
  const remarks = [
    BY_ID.includes(causeId) &&
      HTTP_EFFECT.test(effect ?? '') &&
      !fix.includes('Idempotency-Key') &&
      words.idempotencyKey,
    avoidableCauseOf(sighting) !== undefined && words.avoidable,
    isBookkeeping && words.bookkeeping(effect!, `--ignore ${shellQuoted(effect!)}`),
    causeId === 'marked-early' && isTopic(effect) && words.outbox(broker),
    habits.isSequence && BY_ID.includes(causeId) && words.sequence,
    causeId === 'concurrent-handler' && fault.name === 'none' && setup.hasEffectsCommand && words.oldestFirst,
  ];
  if (causeId === 'unacknowledged-write') {
    const { to, unacknowledged } = unnoticedWriteOf(sighting.history, sighting.id)!;
    const [found, advice] = [words.writesWith(to, unacknowledged!.setting), words.useSetting(unacknowledged!.instead)];
    return { cause: grammar.joined([cause, found]), causeId, fix: grammar.joined([advice, fix]), question };
  }
  const only = partAffected(sighting);
  return {
    cause: grammar.joined([cause, ...(only.length > 0 ? [words.onlyIn(only)] : [])]),
    causeId,
    fix: grammar.joined([fix, ...remarks.filter((each) => typeof each === 'string')]),
    question,
  };
}

/** A service may deduplicate its main work, and not a counter beside it. */
function partAffected({ kind, findings, history }: Sighting): string[] {
  const affected = new Set(findings.flatMap(({ effect }) => effect ?? []));
  const hasOthers = finalReadOf(history).effects.some(({ name }) => !affected.has(name));
  return kind === 'duplicated' && hasOthers ? withoutColumns([...affected]) : [];
}
