// `npm test` runs the projects `processes` and `shared`. `npm run test:interop` runs the others.
// labs/docs/contributing.md explains the two commands.
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import NoSkips from './core/test/architecture/no-skips.ts';

/**
 * These change their process or leave servers in it, so each file gets a worker process of its own. That costs over a
 * second of CPU time, because the worker loads and compiles the code again.
 */
const isolated = [
  'labs/cli/file-options.test.ts',
  'labs/kit/targets/',
  'labs/kit/mutations/mutation.test.ts',
  'core/cli/commands/',
  'core/cli/image-code.test.ts',
  'core/cli/launcher.test.ts',
  'core/cli/start-image.test.ts',
  'labs/check/service/rig/history-bound.test.ts',
  'labs/check/service/rig/machine.test.ts',
  'labs/check/service/rig/real/',
  'labs/check/service/rules.test.ts',
  'labs/check/service/verdicts.test.ts',
  'labs/cli/check-secrets.test.ts',
  'labs/cli/exercise.test.ts',
  'labs/cli/flags-read.test.ts',
  'labs/cli/lab-run.test.ts',
  'labs/cli/test/upgrade/',
  'core/testing/',
  'labs/package/',
  'core/test/bad-input/',
  'core/test/platform/',
  'core/test/upgrade/',
  'bench/capacity/load-test/local-cluster.test.ts',
  'bench/load/peer-load.test.ts',
  'bench/load/run-load.test.ts',
  'bench/start-server.test.ts',
  'labs/catalog/poison/',
  'labs/console/console.test.ts',
  'labs/console/transactions.test.ts',
];
/** These client suites run a second time through the fault proxy. The other clients have their own tests of it. */
const proxied = ['kafka-python', 'franz-go'];
/** Long files start first, so that no worker is left with one at the end. */
const first = [
  'labs/package/package.interop',
  'labs/cli/ownership.interop',
  'labs/package/older-node/node20.interop',
  'bench/peers/peers.interop',
  'labs/course/test/',
  'labs/cli/course-serve.interop',
  'core/test/faults/',
  'core/test/frameworks/',
  'core/test/foreign/short-transactions',
  'core/test/foreign/',
  'reports/page/page.interop',
  'labs/playground/page.interop',
  'labs/playground/engine/quiz.interop',
  'bench/compare/tools/production.interop',
  'bench/capacity/load-test/trogdor/trogdor.interop',
  'core/test/registry/serializers.interop',
  'labs/docs/test/recipes.interop',
  'labs/check/service/stores/generated.interop',
  'labs/check/test/corpus/store-access.interop',
  'labs/docs/test/ci-recipes.interop',
  'labs/kit/mutations/mutation.interop',
  'labs/playground/engine/browser.interop',
  // A shared worker ends when the next file is isolated, so those go together.
  ...isolated,
  'labs/kit/labs.test.ts',
  'labs/check/consumer/',
  'labs/check/service/',
  'labs/cli/',
  'core/test/behaviours/',
  'reports/generated-files',
  'core/sim-cluster/storage-search',
  'core/sim-replicas/replication',
];

const root = fileURLToPath(new URL('.', import.meta.url)).replaceAll(sep, '/');
/** These files share the cores with JVMs and browsers. */
const crowded = { testTimeout: 180_000, maxConcurrency: 3 };
const generated = ['**/node_modules/**', 'reports/out/**'];
const interop = '{core,labs,bench,reports}/**/*.interop.test.ts';
const corpus = 'labs/check/test/corpus/corpus.interop.test.ts';
const exercises = 'labs/exercises/test/exercises.interop.test.ts';
const processes = isolated.map((path) => (path.endsWith('/') ? `${path}**/*.test.ts` : path));

/**
 * Node.js loads the product code itself. Vitest would transform it again in every run, and turn each use of an import
 * into a getter call. Tests, their helpers and the page code still go through Vitest.
 */
const productCode = new RegExp(
  `^(?!.*\\.test\\.ts$)${RegExp.escape(root)}(?!.*/(test|page|cluster-view)/)(core|labs|bench|reports)/.*\\.ts$`,
);

// The workers and every process that they start share one cache of compiled code.
process.env.NODE_COMPILE_CACHE ??= `${root}node_modules/.cache/compiled`;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const at = first.findIndex((path) => moduleId.includes(`/${path}`));
      return at < 0 ? first.length : at;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  // The examples import the package by its name.
  resolve: { alias: { mqlab: fileURLToPath(new URL('labs/package/index.ts', import.meta.url)) } },
  test: {
    // A timeout only ends a hang. The slowest tests take 20 s, and several times that on a busy machine.
    testTimeout: 90_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 45_000 } },
    pool: 'forks',
    // Many tests wait for processes and timers, so it takes four workers to keep two cores busy.
    maxWorkers: 4,
    // `vi.mock` replaces only the imports of a module that Vitest loads.
    server: { deps: { external: [productCode], inline: [/\/labs\/cli\/(?:lab|exercise)-run\.ts$/] } },
    setupFiles: ['core/test/reset-helpers.ts', 'core/test/save-compile-cache.ts', 'core/test/seed-properties.ts'],
    sequence: { sequencer: LongestFirst },
    ...(process.env.MQLAB_NO_SKIPS === '1' ? { reporters: ['default', new NoSkips()] } : {}),
    projects: [
      { extends: true, test: { name: 'processes', include: processes, exclude: [...generated, interop] } },
      // These files share worker processes, which compile the code once. Each file must clean up after itself.
      {
        extends: true,
        test: {
          name: 'shared',
          include: ['{core,labs,bench,reports}/**/*.test.ts'],
          exclude: [...generated, interop, ...processes],
          isolate: false,
        },
      },
      {
        extends: true,
        test: { name: 'interop', ...crowded, include: [interop], exclude: [...generated, corpus, exercises] },
      },
      // The corpus keeps both cores busy, so it runs alone, after the other files.
      { extends: true, test: { name: 'corpus', include: [corpus], maxConcurrency: 5, sequence: { groupOrder: 1 } } },
      {
        extends: true,
        test: { name: 'exercises', include: [exercises], maxConcurrency: 9, sequence: { groupOrder: 2 } },
      },
      {
        extends: true,
        test: {
          name: 'proxied',
          ...crowded,
          include: proxied.map((name) => `core/test/foreign/${name}.interop.test.ts`),
          env: { MQLAB_FOREIGN_PROXY: '1' },
        },
      },
    ],
  },
});
