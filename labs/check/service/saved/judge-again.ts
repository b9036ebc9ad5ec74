/** Judges a saved history, with the functions that judge a live check. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import { groupBy } from '../group-by.ts';
import { mustRepeat, sightingsIn, weigh } from '../judge/sightings.ts';
import { bySeverity } from '../judge/verdict.ts';
import { type Explained, explained, warningOf } from '../report/explain.ts';
import { violationLine } from '../report/wording.ts';
import type { ServiceResult, Violation } from '../result.ts';
import type { SavedHistory } from './format.ts';

export interface Judgment
  extends Pick<ServiceResult, 'verdict' | 'service' | 'warnings' | 'reason' | 'accepted' | 'lang'> {
  readonly violations: readonly (Explained & Pick<Violation, 'reproduced' | 'attempts'>)[];
}

export function judgeAgain(
  { service, client, isStrict, gap, warnings, accepted, runs }: SavedHistory,
  lang?: Language,
): Judgment {
  const weighed = runs.map(({ events, repeats }) => ({ repeats, ...weigh(sightingsIn(events)) }));
  const proven = weighed.flatMap(({ failures, repeats }) =>
    failures
      .map((sighting) => ({ sighting, repeats: repeats?.kind === sighting.kind ? repeats : undefined }))
      .filter((each) => !mustRepeat(each.sighting) || (each.repeats?.reproduced ?? 0) > 0),
  );
  // The other runs have the larger first sightings of the violations that were repeated.
  const repeated = proven.filter(({ repeats }) => repeats !== undefined);
  const firstOfEachKind = [...groupBy(proven, ({ sighting }) => sighting.kind).values()].map(([first]) => first!);
  const violations = (repeated.length > 0 ? repeated : firstOfEachKind)
    .map(({ sighting, repeats }) => {
      const { reproduced = 0, attempts = 0, isLasting = false } = repeats ?? {};
      const found = explained({ ...sighting, isLasting }, client ?? undefined, { lang });
      const violation = { ...found, reproduced, attempts };
      return { ...violation, headline: violationLine({ service, lang }, violation) };
    })
    .sort((a, b) => bySeverity(a, b) || b.reproduced - a.reproduced);
  const warned = weighed.flatMap(({ warning, repeats }) =>
    warning !== undefined && warning.kind === (repeats ?? warning).kind ? warningOf(warning, client ?? undefined) : [],
  );
  const reason = violations.length > 0 ? null : (gap ?? (runs.length === 0 ? 'The history has no run.' : null));
  const isFail = violations.length > 0 || (isStrict && warnings.length > 0);
  const verdict = reason !== null ? 'inconclusive' : isFail ? 'fail' : 'pass';
  return {
    verdict,
    service,
    violations,
    warnings: [...warnings, ...warned],
    reason,
    ...(accepted && { accepted }),
    ...(lang && { lang }),
  };
}
