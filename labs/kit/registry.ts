/** Finds the labs. Each directory of `labs/catalog/` with a `lab.ts` is a lab with the directory's name. */
import { existsSync, readdirSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Lab, Scenario } from './lab.ts';

const LABS = new URL('../catalog/', import.meta.url);
/** Source in a checkout, compiled in the installed package. */
const MODULE = `lab${extname(import.meta.url)}`;

/** A name with one of these extensions is the path of a user's lab. */
export const LAB_FILE = /\.[cm]?[jt]s$/;
/** Marks the URL of such a file, which has its own loader. */
const USER_LAB = '#user-lab';

export class UnknownLabError extends Error {
  constructor(name: string, known: readonly string[]) {
    super(`Unknown lab "${name}". Available labs: ${known.join(', ') || '(none)'}`);
    this.name = 'UnknownLabError';
  }
}

/** Names, sorted. */
export function labNames(): string[] {
  return readdirSync(fileURLToPath(LABS), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(new URL(`${entry.name}/${MODULE}`, LABS)))
    .map((entry) => entry.name)
    .sort();
}

/** The URL of the lab's module, which workers load. */
export function labModule(name: string): string {
  if (!labNames().includes(name)) throw new UnknownLabError(name, labNames());
  return new URL(`${name}/${MODULE}`, LABS).href;
}

/** Like `labModule`, but also accepts the path of a user's lab. */
export function moduleOf(name: string): string {
  return LAB_FILE.test(name) ? pathToFileURL(name).href + USER_LAB : labModule(name);
}

export async function loadLab(name: string): Promise<Lab> {
  const lab = await loadLabModule(labModule(name));
  if (lab.name !== name) throw new Error(`labs/catalog/${name}/lab.ts defines lab ${lab.name}. The names must match`);
  return lab;
}

export async function loadLabModule(module: string): Promise<Lab> {
  if (module.endsWith(USER_LAB)) return (await import('./user-lab/user-lab.ts')).userLab(fileURLToPath(module));
  const { lab } = (await import(module)) as { readonly lab?: Lab };
  if (lab === undefined) throw new Error(`${module} exports no lab`);
  const ids = lab.scenarios.map((scenario) => scenario.id);
  if (new Set(ids).size !== ids.length) throw new Error(`${module}: two scenarios have the same id`);
  return lab;
}

export function scenarioOf(lab: Lab, id: string): Scenario {
  const found = lab.scenarios.find((scenario) => scenario.id === id);
  if (found === undefined) {
    throw new Error(
      `Lab ${lab.name} has no scenario "${id}". Available scenarios: ${lab.scenarios.map((s) => s.id).join(', ')}`,
    );
  }
  return found as Scenario;
}
