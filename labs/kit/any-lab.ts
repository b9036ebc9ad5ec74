/** Loads a lab of the catalog by its name, or a user's lab by its path. */
import { resolve } from 'node:path';
import type { Lab } from './lab.ts';
import { loadLab } from './registry.ts';

/** A name with one of these extensions is a path. */
export const LAB_FILE = /\.[cm]?[jt]s$/;

export async function loadAnyLab(name: string): Promise<Lab> {
  return LAB_FILE.test(name) ? (await import('./user-lab/user-lab.ts')).userLab(resolve(name)) : loadLab(name);
}
