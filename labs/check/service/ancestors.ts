import { dirname } from 'node:path';

/** The directory and its ancestors, nearest first. */
export function ancestorsOf(directory: string): string[] {
  return dirname(directory) === directory ? [directory] : [directory, ...ancestorsOf(dirname(directory))];
}
