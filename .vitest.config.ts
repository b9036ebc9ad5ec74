// There is one project for each kind of test in labs/test/levels.ts. labs/docs/contributing.md explains them.
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import NoSkips from './core/test/architecture/no-skips.ts';
import { kindOf, TEST_KINDS, type TestKind } from './labs/test/levels.ts';
import Summary from './labs/test/summary.ts';

const root = fileURLToPath(new URL('.', import.meta.url)).replaceAll(sep, '/');
const filesOf = ({ suffix }: TestKind): string => `{core,labs,bench,reports}/**/*${suffix}`;
const narrowerThan = (kind: TestKind): TestKind[] =>
  TEST_KINDS.filter((other) => other !== kind && other.suffix.endsWith(kind.suffix));

/**
 * Node.js loads the product code itself. Vitest would transform it again in every run, and turn each use of an import
 * into a getter call. Tests, their helpers and the page code still go through Vitest, except for the simulated services
 * of the check, which take much CPU time.
 */
const productCode = new RegExp(
  `^(?!.*\\.test\\.ts$)${RegExp.escape(root)}(?!.*/(test(?!/simulation/)|page|cluster-view)/)(core|labs|bench|reports)/.*\\.ts$`,
);

// The workers and every process that they start share one cache of compiled code.
process.env.NODE_COMPILE_CACHE ??= `${root}node_modules/.cache/compiled`;

/** A shared worker ends when the next file is of another kind, so the kinds run one after another. */
class KindByKind extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => TEST_KINDS.indexOf(kindOf(moduleId)!);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  // The examples import the package by its name.
  resolve: { alias: { mqlab: `${root}labs/package/index.ts` } },
  test: {
    // A timeout only ends a hang. The slowest tests take 20 s, and several times that on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 45_000 } },
    pool: 'forks',
    // Many tests wait for processes and timers, so it takes four workers to keep two cores busy.
    maxWorkers: 4,
    // `vi.mock` replaces only the imports of a module that Vitest loads.
    server: { deps: { external: [productCode], inline: [/\/labs\/cli\/(?:lab|exercise)-run\.ts$/] } },
    setupFiles: ['core/test/save-compile-cache.ts', 'labs/test/setup.ts'],
    globalSetup: ['labs/test/run-directory.ts'],
    sequence: { sequencer: KindByKind },
    reporters: [new Summary(), ...(process.env.MQLAB_NO_SKIPS === '1' ? [new NoSkips()] : [])],
    projects: TEST_KINDS.map((kind) => ({
      extends: true,
      test: {
        name: kind.name,
        include: [filesOf(kind)],
        exclude: ['**/node_modules/**', 'reports/out/**', ...narrowerThan(kind).map(filesOf)],
        isolate: kind.isolation !== 'shared',
        // These files share the cores with JVMs and browsers.
        ...(kind.level === 'interop' ? { maxConcurrency: 3 } : {}),
        ...(kind.isolation === 'machine' ? { maxWorkers: 1, sequence: { groupOrder: 1 } } : {}),
      },
    })),
  },
});
