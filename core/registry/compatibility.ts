/** The compatibility levels: which earlier versions a new schema is compared with, and in which direction. */
import { PROBLEMS_MAX } from './limits.ts';
import { type ParsedSchema, readProblems } from './schema.ts';
import { WorkBudget } from './work-budget.ts';

export const LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;
export type Level = (typeof LEVELS)[number];

export const DEFAULT_LEVEL: Level = 'BACKWARD';
const PROBLEM_CHARACTERS_MAX = 1000;

/**
 * @param earlier The subject's versions, oldest first.
 * @returns Why `schema` violates the level. Empty if it does not.
 * @throws RegistryError if the comparisons together are too much work.
 */
export function levelProblems(
  level: Level,
  schema: ParsedSchema,
  earlier: readonly { readonly version: number; readonly schema: { readonly parsed: ParsedSchema } }[],
): string[] {
  const compared = level.endsWith('_TRANSITIVE') ? earlier : earlier.slice(-1);
  const budget = WorkBudget.forComparing();
  const problems: string[] = [];
  const check = (reader: ParsedSchema, writer: ParsedSchema, intro: string): void => {
    if (problems.length === PROBLEMS_MAX) return;
    const found = readProblems(reader, writer, budget).slice(0, PROBLEMS_MAX - problems.length);
    problems.push(...found.map((problem) => `${intro}: ${shortened(problem)}`));
  };
  for (const { version, schema: other } of compared) {
    if (/^(BACKWARD|FULL)/.test(level)) check(schema, other.parsed, `The new schema cannot read version ${version}`);
    if (/^(FORWARD|FULL)/.test(level)) check(other.parsed, schema, `Version ${version} cannot read the new schema`);
  }
  return problems;
}

function shortened(problem: string): string {
  const half = PROBLEM_CHARACTERS_MAX / 2;
  return problem.length > PROBLEM_CHARACTERS_MAX ? `${problem.slice(0, half)}…${problem.slice(-half)}` : problem;
}
