import { expect, test } from 'vitest';
import { isTest, sourceFiles } from './source-files.ts';

/**
 * The modules that may open a file without `core/ports/real/user-files.ts`, by the start of their paths. Add one only
 * if the user can neither name its files nor edit them.
 */
const ALLOWED = {
  'the readers': 'core/ports/real/user-files.ts reports/existing-files.ts',
  'streams and stores, which stay outside the heap': 'reports/serve.ts labs/check/service/stores/sqlite/',
  '/proc, and descriptors': `
    bench/internal/hot-path/start.ts bench/internal/load/memory-reserve.ts bench/common/measure/process-usage.ts
    core/cli/kit/npx-end.ts core/ports/real/late-close.ts core/ports/real/platform.ts core/ports/real/rename.ts
    core/ports/real/spare-handles.ts core/testing/test-node.ts labs/check/service/discovery/connections.ts
    labs/check/service/rig/real/processes.ts labs/check/service/isolation/refusals.ts core/addons/addons.ts
    bench/engine/local/link-usage.ts core/ports/real/own-user.ts labs/check/service/isolation/unix-sockets.ts`,
  'what mqlab and its servers have written': `
    bench/internal/compare/tools/ bench/internal/goals/parts/failover.ts bench/internal/load/page-cache.ts
    bench/internal/peers/ bench/common/toolchains/ bench/common/cleanup/journal.ts core/cli/broker/daemon.ts
    core/local-cluster/cluster-layout.ts core/local-cluster/cluster-security.ts core/ports/real/file-lock.ts
    core/ports/real/files.ts core/ports/real/scratch-directory.ts core/registry/journal.ts labs/catalog/
    labs/check/service/stores/existing/own-entries.ts labs/cli/check-seal.ts labs/kit/targets/local-disk.ts
    bench/common/broker-kill/node-command.ts`,
  "mqlab's own sources and content": `
    bench/capacity/cpu/limit/record.ts bench/internal/micro/micro.ts bench/internal/scale/run-scale.ts
    core/cli/image-code.ts core/cli/kit/release.ts core/cli/mqlab.js core/cli/start-image.ts
    core/faults/control/routes.ts labs/check/service/report/background.ts labs/cli/check-schema.ts labs/cli/record/
    labs/console/page-files.ts labs/study/course/sources.ts labs/study/course/workspace.ts
    labs/study/exercises/projects.ts labs/kit/drivers/versions.ts labs/kit/engine/lab-data.ts
    labs/kit/engine/recorded-costs.ts labs/kit/mutations/ labs/kit/quoted-code.ts labs/package/
    labs/kit/catalog/catalog-lab.ts labs/kit/engine/print-events.ts
    labs/study/playground/engine/ reports/content.ts reports/page/ reports/story/ reports/study/
    reports/write-sample.ts labs/check/service/secrets/phrasebook.ts core/addons/wasm-file.ts
    reports/charts/plot-cache.ts`,
  "the learner's program": 'labs/study/course/stages/',
};

const FILE_SYSTEM = /(?:import\s([^;'"]*?)\sfrom\s|\()['"](?:node:)?fs(?:\/promises)?['"]/g;
const READING = /^(?!\{|type )|\b((read(File|v)?|open)(Sync)?|createReadStream|openAsBlob|promises)\b/;

function canReadFiles(code: string): boolean {
  return [...code.matchAll(FILE_SYSTEM)].some(([, names = '']) => READING.test(names));
}

test("a user's file is opened only by the bounded reader", () => {
  const allowed = Object.values(ALLOWED).flatMap((paths) => paths.trim().split(/\s+/));
  const readers = sourceFiles().flatMap(({ path, text }) => (!isTest(path) && canReadFiles(text) ? path : []));
  expect(readers.filter((path) => !allowed.some((start) => path.startsWith(start)))).toEqual([]);
});

test('the check for readers flags each way to import one, and ignores listing and writing', () => {
  for (const names of ['{ readFile as load }', '* as fs', 'fs', '{\n  openSync,\n}'])
    expect(canReadFiles(`import ${names} from 'node:fs';`)).toBe(true);
  expect(canReadFiles("await import('node:fs/promises')")).toBe(true);
  expect(canReadFiles("import { readdirSync, writeFileSync } from 'node:fs';")).toBe(false);
});
