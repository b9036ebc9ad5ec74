/** Accounts for the entries that belong to no single message: their number here, and each column in `sums.ts`. */
import { fitAmount } from './amounts.ts';
import type { Entry } from './collection.ts';
import { ONE } from './decimal.ts';
import { columnsIn, type Edit, hasChosenKey, hasFreshKey, naturalKeyOf } from './difference.ts';
import { columnsOf, guessed, type Learned, merged, NOTHING, type Study, setAside, unaccounted } from './effect.ts';
import { type Gauge, gaugeOf, mayBeTrimmed, mayRecur, observationsOf, totalOf } from './gauge.ts';
import { whyNoWork } from './names.ts';
import { IRREGULAR, learnColumn } from './sums.ts';

export const PER_ENTITY = 'one entry per key, which messages can share';
const PER_BATCH = 'one entry per batch, whose elements are accounted for instead';
export const REMOVED = 'the service removes its entries again';

/** @param ownsEntries Keyed effects cover the entries that contain an id. */
export function learnTotals(study: Study, ownsEntries: boolean): Learned {
  const { collection, changes, usage } = study;
  const includes = ({ ids }: Entry): boolean => !ownsEntries || ids.length === 0;
  const edits = changes.map((change) => change.edits.filter(({ old, now }) => includes((now ?? old)!)));
  const all = edits.flat();
  const name = ownsEntries ? `${collection.name} (without the id)` : collection.name;
  if (ownsEntries && all.every(({ now }) => now === undefined))
    return all.length === 0 ? NOTHING : setAside(name, 'older entries are removed');

  const listed = gaugeOf((entry) => (includes(entry) ? ONE : 0n));
  const gauge: Gauge = (each) => listed(each) + BigInt(each.unlisted ?? 0) * ONE;
  const observations = observationsOf(study, gauge);
  const count = fitAmount(observations);
  const siblings = columnsOf(all.flatMap(({ now }) => now ?? []));
  const sums = merged(
    [...new Set(all.flatMap(columnsIn))].map((column) =>
      learnColumn({ study, column, siblings, edits, includes, isCounted: count !== undefined }),
    ),
  );
  const created = all.flatMap(({ old, now }) => (old === undefined ? now! : []));
  const isRemoving = all.some(({ now }) => now === undefined);
  const guess = study.isExpected(name) ? undefined : whyNoWork(collection.name);
  const learnCount = (): Learned => {
    if (observations.every(({ amount }) => amount === 0) && created.length === 0) return NOTHING;
    const hasSum = sums.effects.some(({ isTentative }) => !isTentative);
    // An upsert adds an entry only for a new key, and its sum shows every message.
    if (hasSum && (count === undefined || (usage?.increments.size && mayRecur(study, created)))) return NOTHING;
    if (guess !== undefined) return guessed(name, guess);
    if (count !== undefined) {
      const isTentative = mayRecur(study, created) || mayBeTrimmed(study);
      return { effects: [totalOf(study, name, gauge, count, { isCount: true, isTentative })], masked: [] };
    }
    if (isRemoving && created.length > 0) return setAside(name, REMOVED);
    if (created.length > 0 && created.every(listsMessages)) return setAside(name, PER_BATCH);
    return !isRemoving && isPerEntity(study, edits) ? setAside(name, PER_ENTITY) : unaccounted(name, IRREGULAR);
  };
  const counted = learnCount();
  const isTaken = (each: { name: string }): boolean =>
    [...counted.effects, ...counted.masked].some((row) => row.name === each.name);
  const renamed = <T extends { name: string }>(each: T): T =>
    isTaken(each) ? { ...each, name: `${each.name} (sum)` } : each;
  return merged([counted, { effects: sums.effects.map(renamed), masked: sums.masked.map(renamed) }]);
}

function listsMessages({ arrays }: Entry): boolean {
  return [...arrays.values()].flat().some(({ cells }) => [...cells.values()].some(({ kind }) => kind === 'id'));
}

/** Whether a second delivery would find the entry of the first, because the service chooses its key or looks it up. */
function isPerEntity({ collection: { schema }, usage }: Study, edits: readonly (readonly Edit[])[]): boolean {
  const created = edits.flat().filter(({ old }) => old === undefined);
  const isOfMessage = ({ now }: Edit): boolean =>
    naturalKeyOf(schema).some((each) => now!.cells.get(each)?.kind === 'id');
  if (created.length === 0 || created.some(isOfMessage)) return false;
  if (usage !== undefined && (usage.kinds.has('claim') || usage.kinds.has('set')) && !usage.kinds.has('insert'))
    return true;
  if (created.length < edits.flat().length) return true;
  const isChosen = ({ now }: Edit): boolean =>
    now!.ids.length === 0 && !hasFreshKey(now!, schema) && hasChosenKey(now!, schema);
  return created.every(isChosen);
}
