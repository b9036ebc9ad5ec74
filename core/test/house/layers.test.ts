import { expect, test } from 'vitest';
import { addressesOf, importsOf, isTest, type SourceFile, sourceFiles, targetOf } from './source-files.ts';

/**
 * The floors of the house: who may know whom. Dependencies run down only, so a room can be read, tested and changed with nothing
 * but the rooms below it.
 */
const ROOMS: Readonly<Record<string, readonly string[]>> = {
  ports: [],
  protocol: [],
  config: [],
  security: ['ports'],
  rpc: ['ports', 'protocol', 'security'],
  log: ['ports', 'protocol', 'config'],
  quorum: ['ports', 'protocol', 'config', 'log', 'rpc'],
  controller: ['ports', 'protocol', 'config', 'security', 'log', 'quorum'],
  replica: ['ports', 'protocol', 'config', 'log', 'rpc'],
  groups: ['ports', 'protocol', 'log'],
  transactions: ['ports', 'protocol', 'log', 'groups'],
  shares: ['ports', 'protocol', 'log', 'groups'],
  broker: [
    'ports',
    'protocol',
    'config',
    'security',
    'rpc',
    'log',
    'quorum',
    'controller',
    'replica',
    'groups',
    'transactions',
    'shares',
  ],
  client: ['ports', 'protocol', 'security', 'rpc'],
  'local-cluster': ['ports', 'security', 'broker'],
  'sim-cluster': ['ports', 'protocol', 'rpc', 'log', 'controller', 'broker', 'client', 'local-cluster'],
  testing: ['ports', 'controller', 'broker', 'client', 'local-cluster'],
  cli: [
    'ports',
    'protocol',
    'security',
    'rpc',
    'log',
    'quorum',
    'controller',
    'replica',
    'groups',
    'transactions',
    'shares',
    'broker',
    'client',
    'local-cluster',
  ],
};

/** The same within `broker/`, of the rooms on its ground. */
const ROOMS_OF_BROKER: Readonly<Record<string, readonly string[]>> = { config: [], quotas: ['config'] };

/** Packages: labs → bench → core; labs, bench → reports. That holds for what is imported, now or later, and for what is started or read by its address. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  core: ['core'],
  reports: ['reports'],
  bench: ['bench', 'core', 'reports'],
  labs: ['labs', 'bench', 'core', 'reports'],
};

function breaches(file: SourceFile): string[] {
  const [pack, room] = file.path.split('/') as [string, string];
  const found: string[] = [];
  if (isTest(file.path)) return found;
  const targetsOf = (specifiers: readonly string[]) => specifiers.flatMap((each) => targetOf(file, each) ?? []);
  const imported = targetsOf(importsOf(file));
  for (const target of [...imported, ...targetsOf(addressesOf(file))]) {
    const targetPack = target.split('/')[0]!;
    // What lies beside the packages, as the top manifest, belongs to nobody.
    if (targetPack in PACKAGES && !PACKAGES[pack]!.includes(targetPack)) {
      found.push(`${file.path} names ${target}: ${pack}/ may know ${PACKAGES[pack]!.join(', ')}`);
    }
  }
  for (const target of imported) {
    const [targetPack, targetRoom] = target.split('/') as [string, string];
    if (pack !== 'core' || targetPack !== 'core' || room === targetRoom) continue;
    const allowed = ROOMS[room];
    if (allowed !== undefined && !allowed.includes(targetRoom)) {
      found.push(`${file.path} imports ${target}: core/${room} may know ${allowed.join(', ') || 'nothing'}`);
    }
  }
  return found;
}

test('dependencies run down only', () => {
  expect(sourceFiles().flatMap(breaches)).toEqual([]);
});

test('in the broker, settings and quotas know nothing that is built on them', () => {
  const found = sourceFiles()
    .filter(({ path }) => path.startsWith('core/broker/') && !isTest(path))
    .flatMap((file) => {
      const room = file.path.split('/')[2]!;
      const allowed = ROOMS_OF_BROKER[room];
      if (allowed === undefined) return [];
      return importsOf(file).flatMap((specifier) => {
        const [pack, part, targetRoom] = targetOf(file, specifier)?.split('/') ?? [];
        const isFar = pack === 'core' && part === 'broker' && targetRoom !== room && !allowed.includes(targetRoom!);
        return isFar ? [`${file.path} imports ${specifier}`] : [];
      });
    });
  expect(found).toEqual([]);
});

test('the check itself sees a breach', () => {
  const bad = {
    path: 'core/protocol/x.ts',
    text: "import { Log } from '../log/log.ts';\nimport type { A } from '../ports/clock.ts';",
  };
  expect(breaches(bad)).toHaveLength(2);
  expect(breaches({ path: 'reports/x.ts', text: "export { a } from '@mqlab/core/ports/clock.ts';" })).toHaveLength(1);
  expect(breaches({ path: 'core/cli/x.ts', text: "await import('@mqlab/labs/kit/registry.ts');" })).toHaveLength(1);
  expect(breaches({ path: 'bench/x.ts', text: "new URL('../labs/cli/main.ts', import.meta.url)" })).toHaveLength(1);
  expect(
    breaches({ path: 'core/client/x.ts', text: "const { b } = await import('../broker/broker.ts');" }),
  ).toHaveLength(1);
});

test('every room of core is on the map', () => {
  const rooms = new Set(sourceFiles().flatMap(({ path }) => /^core\/([^/]+)\//.exec(path)?.[1] ?? []));
  for (const room of rooms) expect([...Object.keys(ROOMS), 'test']).toContain(room);
});
