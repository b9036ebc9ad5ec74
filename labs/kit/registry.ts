/** Finds the labs. Each directory of `labs/catalog/` with a `lab.ts` is a lab with the directory's name. */
import { existsSync, readdirSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Lab, Scenario } from './lab.ts';

const LABS = new URL('../catalog/', import.meta.url);
/** Source in a checkout, compiled in the installed package. */
const MODULE = `lab${extname(import.meta.url)}`;

class UnknownLabError extends Error {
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

export async function loadLab(name: string): Promise<Lab> {
  const lab = await loadLabModule(labModule(name));
  if (lab.name !== name) throw new Error(`labs/catalog/${name}/lab.ts defines lab ${lab.name}. The names must match`);
  return lab;
}

export async function loadLabModule(module: string): Promise<Lab> {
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
