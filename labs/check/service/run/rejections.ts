/** Learns the outcomes that the first messages already have, such as the rejection of an invalid record. */
import { measuredOf, readEffects } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import type { Total } from '../rig/totals.ts';
import { collectionIn, placesOf } from '../stores/effect.ts';
import { isRejectionRecord } from '../stores/names.ts';
import { marksText, storedEffectOf } from './marks.ts';
import { subjectsOf } from './reference.ts';
import type { Sample } from './sampler.ts';

/** Only those that differ in nothing but their values or their table. A control decides about the others. */
export async function learnRejections(rig: Rig, samples: readonly Sample[]): Promise<void> {
  const tables = rejectionTablesOf(rig);
  if (tables.length === 0 && !rig.stores?.effects.some(({ otherValues }) => otherValues)) return;
  const { known } = rig.outcomes;
  const readings = [...(await readEffects(rig))];
  // The totals were not learned from the warm-up.
  for (const example of subjectsOf(samples.slice(rig.totals.effects.length > 0 ? 1 : 0))) {
    const others = readings.flatMap(([source, reading]) => {
      const { times, actual = '' } = measuredOf(example, source, reading, rig);
      return times === 1 ? [] : [[source, actual] as const];
    });
    const isDecided = others.every(([source, value]) => storedEffectOf(rig, source)?.otherValues?.includes(value));
    const places = tables.filter((each) => each.has!(example));
    const marks = { values: new Map(others), places, times: new Map() };
    if (others.length + places.length > 0 && isDecided && known.every((each) => marksText(each) !== marksText(marks)))
      known.push({ ...marks, example, amounts: new Map(), isLater: false });
  }
}

/** Of the tables that are judged together, those for rejected messages. They are only marks, and nothing sums them. */
function rejectionTablesOf({ stores }: Rig): Total[] {
  return (stores?.alternatives ?? [])
    .filter(({ name }) => isRejectionRecord(name))
    .map(({ store, name }) => ({
      ...{ name, perMessage: '+0', isBookkeeping: false, amountOf: () => 0, value: () => 0 },
      has: ({ id }) => placesOf(collectionIn(stores!.latest, store, name), id).length > 0,
    }));
}
