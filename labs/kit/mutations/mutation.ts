/**
 * A planted fault: a line of the shipped broker that is another one while it is loaded, to see whether somebody notices: checkers and invariants of whole brokers,
 * or those of the simulation of replicas alone.
 *
 * Invariant: data. `find` stands in the file exactly once, or the mutation is stale and fails: no switch for it is in the code that ships. The files in
 * `mutations/` export one each, and its id is its file's name.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CheckerName } from '../checkers/finding.ts';

export interface Mutation {
  readonly id: string;
  /** From the top of the checkout: `core/log/producer-state.ts`. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** What goes wrong with it, in a sentence. */
  readonly why: string;
  /** Of whole brokers: any of these sees it. Nobody where plans of seconds do not meet its moment. */
  readonly caughtBy: readonly CheckerName[];
  /** What is run with it: its plans hold without. */
  readonly scenario?: MutationScenario;
  /** Run with the storage search (`core/sim-cluster/storage-search.ts`) instead of a scenario. Any violation counts. */
  readonly isOfStorage?: boolean;
  /** The plan of the simulation of replicas alone (`core/test/replication`) that showed it last: run before the others. Any invariant there may see it. */
  readonly planOfReplicas?: number;
}

export interface MutationScenario {
  /** A lab's name, or `mutation`: the lab that is there for this alone. */
  readonly lab: string;
  readonly id: string;
}

const FOLDER = new URL('./definitions/', import.meta.url);
const TOP = new URL('../../../', import.meta.url);

export class StaleMutationError extends Error {
  constructor(mutation: Mutation, count: number) {
    super(
      `Mutation ${mutation.id} is stale: the text that it replaces occurs ${count} times in ${mutation.file}, expected 1`,
    );
    this.name = 'StaleMutationError';
  }
}

export function mutationNames(): string[] {
  return readdirSync(fileURLToPath(FOLDER))
    .filter((name) => name.endsWith('.ts'))
    .map((name) => name.slice(0, -'.ts'.length))
    .sort();
}

export async function loadMutation(id: string): Promise<Mutation> {
  const names = mutationNames();
  if (!names.includes(id)) throw new Error(`Unknown mutation "${id}". Allowed: ${names.join(', ')}`);
  const { mutation } = (await import(new URL(`${id}.ts`, FOLDER).href)) as { readonly mutation: Mutation };
  if (mutation.id !== id) throw new Error(`The file ${id}.ts defines mutation ${mutation.id}. The names must match`);
  return mutation;
}

/** URL of the file that is changed. */
export function mutatedUrl(mutation: Mutation): string {
  return new URL(mutation.file, TOP).href;
}

/** The file's text with the fault in it. Throws StaleMutationError. */
export function mutatedText(mutation: Mutation, text = readFileSync(new URL(mutation.file, TOP), 'utf8')): string {
  const parts = text.split(mutation.find);
  if (parts.length !== 2) throw new StaleMutationError(mutation, parts.length - 1);
  return parts.join(mutation.replace);
}
