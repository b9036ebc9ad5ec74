/** Words the warning for the duplicates that no failure explains. */
import { brokerIn, type Event } from '../judge/history.ts';
import { sightingsFrom } from '../judge/sightings.ts';
import { PHRASES } from '../phrases/phrases.ts';
import type { EffectResult, StoryLine, Violation, Warning } from '../result.ts';
import type { AvoidableFinding } from '../search/avoidable.ts';
import { ruleOf } from './advice.ts';
import { whereCommitsWent } from './diagnosis.ts';
import { storyEndingWith } from './story.ts';
import type { Telling } from './voice.ts';

export function avoidableWarningOf(finding: AvoidableFinding, telling: Telling = {}): Warning {
  const { example, history, ids, routineEffects } = finding;
  const [, cause, fix] = ruleOf(example.cause, brokerIn(history), telling.lang);
  const { remarks, grammar } = PHRASES[telling.lang ?? 'en'];
  return {
    kind: 'avoidable-duplicate',
    text: grammar.joined([
      remarks.avoidableCount(ids.size),
      cause,
      ...whereCommitsWent(example.cause, history, telling.lang),
    ]),
    fix,
    causeId: example.cause,
    count: ids.size,
    story: storyOf(finding, telling),
    ...(routineEffects.size > 0 && { effects: [...routineEffects] }),
  };
}

/** One for each cause that no violation has. */
export function distinctWarnings(
  warnings: readonly Warning[],
  violations: readonly Pick<Violation, 'causeId'>[],
): Warning[] {
  const named = new Set(violations.map(({ causeId }) => causeId));
  return warnings.filter(({ causeId }) => causeId === undefined || named.size < named.add(causeId).size);
}

/** An effect that equals a run with duplicates has not happened exactly once. */
export function withRoutineDuplicates(effects: readonly EffectResult[], warnings: readonly Warning[]): EffectResult[] {
  const repeated = warnings.flatMap((each) => each.effects ?? []);
  return effects.map((each) =>
    repeated.includes(each.name) && each.observed === 'exactly once'
      ? { ...each, observed: 'duplicated without any fault' }
      : each,
  );
}

function storyOf({ example, history }: AvoidableFinding, telling: Telling): StoryLine[] {
  const { id, effect, committed, isRoutine } = example;
  // A request names only the messages of its own run.
  const events = history.map(
    (each): Event =>
      each.type === 'request' && each.repeats?.includes(id) ? { ...each, ids: [id], isFollowing: false } : each,
  );
  const [sighting] = sightingsFrom([{ kind: 'duplicated', effect: effect?.name ?? null, ids: [id] }], events);
  return storyEndingWith(sighting!, telling, (voice) => {
    const { outcomes } = voice.phrases;
    if (committed !== undefined) return outcomes.belowCommit(id, committed.offset, committed.lane);
    if (effect === undefined || !Number.isInteger(effect.times)) return outcomes.processedAgain(id);
    return (isRoutine ? outcomes.identical : outcomes.repeated)(id, effect.times, voice.name(effect.name));
  });
}
