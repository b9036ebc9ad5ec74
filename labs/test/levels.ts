/** What the name of a test file says about it. `labs/docs/contributing.md` explains how to choose one. */

/** The levels that CI runs. */
export const LEVELS = ['quick', 'slow', 'interop'] as const;
/** Only `npm run test:platforms` runs the last. */
export type Level = (typeof LEVELS)[number] | 'platforms';

export interface TestKind {
  /** The name of its Vitest project. */
  readonly name: string;
  readonly suffix: string;
  readonly level: Level;
  /** Whether a file shares its worker process with other files, has its own, or also has the machine to itself. */
  readonly isolation: 'shared' | 'process' | 'machine';
}

/** Files start in this order. The simulations of `slow` use the CPU time that the last interop files leave. */
export const TEST_KINDS: readonly TestKind[] = [
  { name: 'isolated', suffix: '.isolated.test.ts', level: 'quick', isolation: 'process' },
  { name: 'quick', suffix: '.test.ts', level: 'quick', isolation: 'shared' },
  { name: 'interop', suffix: '.interop.test.ts', level: 'interop', isolation: 'process' },
  { name: 'isolated-slow', suffix: '.isolated.slow.test.ts', level: 'slow', isolation: 'process' },
  { name: 'waiting', suffix: '.waiting.interop.test.ts', level: 'interop', isolation: 'process' },
  { name: 'slow', suffix: '.slow.test.ts', level: 'slow', isolation: 'shared' },
  { name: 'alone', suffix: '.alone.interop.test.ts', level: 'interop', isolation: 'machine' },
  { name: 'platforms', suffix: '.platforms.test.ts', level: 'platforms', isolation: 'machine' },
];

/** The longest suffix that matches decides. Returns undefined if the file is not a test. */
export function kindOf(path: string): TestKind | undefined {
  return TEST_KINDS.filter(({ suffix }) => path.endsWith(suffix)).sort((a, b) => b.suffix.length - a.suffix.length)[0];
}

export function projectsOf(levels: readonly Level[]): string[] {
  return TEST_KINDS.filter(({ level }) => levels.includes(level)).map(({ name }) => name);
}
