/** The part of a violation or a warning that follows from its history alone. */

import { pluginOf } from '../faults/list.ts';
import type { EffectCause } from '../judge/causes.ts';
import { scenarioOf } from '../judge/history.ts';
import {
  hasWrongValue,
  isAmbiguous,
  isDeniedFallback,
  type Sighting,
  toleratedAs,
  warningKindOf,
} from '../judge/sightings.ts';
import type { Violation, Warning } from '../result.ts';
import type { Masks } from '../secrets/data.ts';
import { diagnosisOf } from './diagnosis.ts';
import { cutLogLine, idsOf, logOf, storyOf } from './story.ts';
import type { Telling } from './voice.ts';

const IDS_MAX = 100;
const DENIED_FALLBACK =
  'A message is lost if its call keeps failing and the service is not authorized to write to its dead-letter or retry topic.';

export type Explained = Omit<Violation, 'headline' | 'reproduced' | 'attempts' | 'replay' | 'messages'>;

/** Stored values stay unmasked until the verdict. A story must not quote them so. */
export function quotable(sighting: Sighting, { masks }: { readonly masks: Masks }): Sighting {
  const { actual, expected } = sighting.finding;
  const values = { ...(actual && { actual: masks.text(actual) }), ...(expected && { expected: masks.text(expected) }) };
  return { ...sighting, finding: { ...sighting.finding, ...values } };
}

export function explained(
  sighting: Sighting,
  client: string | undefined,
  telling: Telling = {},
  untold: readonly EffectCause[] = [],
): Explained {
  const diagnosis = diagnosisOf(sighting, client, telling.lang, untold);
  const fault = scenarioOf(sighting.history).fault.name;
  const warning = fault === 'none' && diagnosis.causeId === 'offset-reset' ? 'offset-reset' : toleratedAs(sighting);
  const ids = [...new Set([...idsOf(sighting), ...sighting.ids])];
  return {
    kind: sighting.kind,
    ids: ids.slice(0, IDS_MAX),
    ...(ids.length > IDS_MAX && { idCount: ids.length }),
    ...(isAmbiguous(sighting) && { isAmbiguous: true }),
    ...(hasWrongValue(sighting) && { hasWrongValue: true }),
    fault,
    story: storyOf(sighting, telling),
    effect: sighting.finding.effect,
    effects: sighting.findings.flatMap(({ effect }) => effect ?? []),
    ...(warning && { warning }),
    ...diagnosis,
    log: logOf(sighting).map(cutLogLine),
  };
}

export function warningOf(sighting: Sighting, client: string | undefined): Warning {
  const { story, fix } = explained(sighting, client);
  const kind = scenarioOf(sighting.history).fault.kinds[0]!;
  const what = isDeniedFallback(sighting) ? DENIED_FALLBACK : pluginOf(kind).description;
  return { kind: warningKindOf(kind)!, text: `${what} ${story.at(-1)!.text}`, fix };
}
