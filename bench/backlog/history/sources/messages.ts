/** Quotes the user's text in errors and remarks. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';

export interface Place {
  readonly file: string;
  readonly line: number;
}

export type Remark = (en: string, zh: string) => void;

const CHARACTERS_MAX = 100;

export const where = ({ file, line }: Place): string => `${visibleName(file)} line ${line}`;

export const errorAt = (place: Place, cause: string): UsageError => new UsageError(`${where(place)}: ${cause}`);

export function quoted(text: string): string {
  const short = text.trim().replace(/\s+/g, ' ');
  return `"${visibleName(short.slice(0, CHARACTERS_MAX))}${short.length > CHARACTERS_MAX ? '…' : ''}"`;
}

export function listed(names: Iterable<string>, countMax = 4): string {
  const all = [...new Set(names)];
  return all.slice(0, countMax).map(quoted).join(', ') + (all.length > countMax ? ` … (${all.length})` : '');
}
