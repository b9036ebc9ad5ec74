/** What a result says about the data that the stores had before the check. */
import type { ChangedEntries, ServiceResult } from '../result.ts';
import type { Rig } from '../rig/rig.ts';
import { counted } from '../text/words.ts';

const COLLECTIONS_SHOWN_MAX = 5;
const COLUMNS_SHOWN_MAX = 4;
const PRECAUTION = 'as a precaution. With a lower --first-offset, a write that is keyed by offset can replace data.';

type Reported = Pick<ServiceResult, 'existingData'>;

export function firstOffsetLines({ conversation: { shift }, settings }: Rig): string[] {
  if (shift.first === (settings.firstOffset ?? 0)) return [];
  if (settings.firstOffset !== undefined)
    return [`Offsets start at ${shift.first}, after those that the service has stored.`];
  return [`Offsets start at ${shift.first}, ${PRECAUTION}`];
}

/** Whether a sentence of `discovered` tells only of a precaution, which has no bearing on the verdict. */
export function isPrecaution(text: string): boolean {
  return text.endsWith(PRECAUTION);
}

export function isUntouched({ existingData }: Reported): boolean {
  return existingData?.changes.length === 0 && existingData.unguarded.length === 0;
}

export function dataLines(result: Reported): string[] {
  const { stores = [], changes = [], unguarded = [] } = result.existingData ?? {};
  if (changes.length === 0 && stores.length > 0)
    return [
      `No existing data in ${stores.join(', ')} was changed or deleted. What the check added stays there.`,
      ...unguarded,
    ];
  const sizeOf = ({ changed, deleted }: ChangedEntries): number => changed + deleted;
  const sorted = changes.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  const others = sorted.slice(COLLECTIONS_SHOWN_MAX);
  return [
    ...sorted.slice(0, COLLECTIONS_SHOWN_MAX).map((row) => [changeLine(row), row.reason ?? []].flat().join(' ')),
    ...(others.length > 0
      ? [`Existing data also changed in ${counted(others.length, 'other place')}. See --json.`]
      : []),
    ...unguarded,
  ];
}

function changeLine(row: ChangedEntries): string {
  const { store, name, unit, changed, deleted, columns, examples, isLowerBound, job } = row;
  const place = `${name} (${store}${job === undefined ? '' : `, job ${job}`})`;
  if (changed + deleted === 0) return `mqlab cannot tell whether an existing ${unit} of ${place} was changed.`;
  const counts = Object.entries({ changed, deleted })
    .filter(([, count]) => count > 0)
    .map(([verb, count]) => `${verb} ${isLowerBound ? 'at least ' : ''}${counted(count, `existing ${unit}`)}`);
  const fields =
    columns.length === 0 ? '' : ` New values in ${listed(columns.slice(0, COLUMNS_SHOWN_MAX), columns.length)}.`;
  const keys = examples.length === 0 ? '' : `: ${listed(examples, changed + deleted)}`;
  return `The check ${counts.join(' and ')} of ${place}${keys}.${fields}`;
}

function listed(shown: readonly string[], count: number): string {
  const separator = shown.some((each) => each.includes(',')) ? '; ' : ', ';
  return shown.join(separator) + (count > shown.length ? ` and ${count - shown.length} more` : '');
}
