/**
 * Collects the runs that are saved, over any number of searches.
 *
 * Invariants: its size does not grow with the number of searches, and it holds only masked text.
 */

import { isAccepted } from '../judge/accepted.ts';
import { eventsOf, type History, type MessageState, type ReadEvent, scenarioOf } from '../judge/history.ts';
import { sightingsIn, toleratedAs } from '../judge/sightings.ts';
import type { Mask } from '../protocols/text.ts';
import { clientOf } from '../report/clients.ts';
import type { AcceptResult, Warning } from '../result.ts';
import type { Job } from '../search/job.ts';
import { type Masks, masked } from '../secrets/data.ts';
import { type SavedHistory, type SavedRun, SCHEMA } from './format.ts';

/** For the runs that the report does not show. */
export const OTHER_CHARACTERS_MAX = 2_000_000;
const WARNINGS_MAX = 50;

export class HistoryCollector {
  #head = { service: '', client: null as string | null, isStrict: false };
  #warnings: Warning[] = [];
  readonly #shown = new Map<string, SavedRun>();
  readonly #others: { readonly events: History; readonly characters: number }[] = [];

  add({ rig, profile, examiner }: Job): void {
    const mask = rig.masks;
    const client = clientOf(rig.conversation.traits.clientNames, rig.framework);
    this.#head = {
      service: mask.name(rig.settings.service),
      client: client && mask.name(client.name),
      isStrict: rig.settings.strict === true,
    };
    const isNew = (kind: string): boolean => !isAccepted({ kind }, rig.settings.accept);
    const added = masked(
      profile.warnings.filter(({ kind }) => isNew(kind)),
      mask,
    ).filter(({ text }) => !this.#warnings.some((each) => each.text === text));
    this.#warnings = [...this.#warnings, ...added].slice(0, WARNINGS_MAX);
    const warned = examiner.warned
      .filter(({ sighting }) => isNew(toleratedAs(sighting)!))
      .map((each) => [scenarioOf(each.sighting.history).fault.name, each] as const);
    for (const [key, { sighting, reproduced, attempts }] of [...examiner.found, ...warned]) {
      const { kind, isLasting, history } = sighting;
      this.#shown.set(key, {
        repeats: { kind, reproduced, attempts, isLasting },
        events: masked(trimmed(history), mask),
      });
    }
    for (const history of examiner.histories) this.addOther(history, mask);
  }

  addOther(history: History, mask: Mask | Masks): void {
    const events = masked(trimmed(history), mask);
    const characters = JSON.stringify(events).length;
    const others = this.#others;
    // A history without a run cannot be judged, so one is kept whatever its size.
    if (characters <= OTHER_CHARACTERS_MAX || others.length === 0) others.push({ events, characters });
    while (others.length > 1 && others.reduce((sum, each) => sum + each.characters, 0) > OTHER_CHARACTERS_MAX)
      others.shift();
  }

  /** @param gap The `reason` of the result. */
  saved(gap: string | null, accepted: readonly AcceptResult[] = []): SavedHistory {
    const runs = [...this.#shown.values(), ...this.#others.map(({ events }) => ({ events }))];
    return {
      schema: SCHEMA,
      ...this.#head,
      gap,
      warnings: this.#warnings,
      ...(accepted.length > 0 && { accepted }),
      runs,
    };
  }
}

/** Leaves out the messages of earlier runs that play no part in this one. */
function trimmed(history: History): History {
  const named = new Set([
    ...sightingsIn(history).flatMap(({ findings }) => findings.flatMap(({ ids }) => ids)),
    ...eventsOf(history, 'read').flatMap(({ wait }) => wait?.ids ?? []),
  ]);
  const isPlain = ({ id, isEarlier }: MessageState, { effects }: ReadEvent): boolean =>
    isEarlier === true &&
    !named.has(id) &&
    effects.every((each) => each.kind !== 'total' || !Object.hasOwn(each.amounts, id));
  return history.map((event) => {
    if (event.type !== 'read') return event;
    const messages = event.messages.filter((each) => !isPlain(each, event));
    const effects = event.effects.map((each) =>
      each.kind === 'total'
        ? each
        : {
            ...each,
            byId: Object.fromEntries(messages.flatMap(({ id }) => (each.byId[id] ? [[id, each.byId[id]]] : []))),
          },
    );
    return { ...event, messages, effects };
  });
}
