/** Generates the type declarations of the public API, with one file per module. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, posix, relative, sep } from 'node:path';

const SPECIFIER = /(from\s+|import\()(['"])(\.[^'"]*|@mqlab\/[^'"]*)\2/g;

/** Parallel checkers repeat each other's work. The compiler is a Go program, and little of its memory becomes garbage. */
export const QUICK_TSC = { flags: ['--checkers', '1'], env: { GOGC: 'off', GOMEMLIMIT: '2GiB' } } as const;

export function writeTypes(face: string, top: string, made: string): void {
  const types = join(made, 'types');
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc');
  const config = join(dirname(made), `tsconfig-${process.pid}.json`);
  // Resolved through node_modules, the workspaces would count as third-party packages and get no declarations.
  const paths = Object.fromEntries(
    ['core', 'labs', 'bench', 'reports'].map((name) => [`@mqlab/${name}/*`, [join(top, name, '*')]]),
  );
  const output = { noEmit: false, emitDeclarationOnly: true, declaration: true, outDir: types, rootDir: top };
  // `npm run types` checks the sources. An internal member may refer to a bundled library, whose types users lack.
  const compilerOptions = { ...output, paths, noCheck: true, stripInternal: true };
  writeFileSync(
    config,
    JSON.stringify({ extends: join(top, 'tsconfig.json'), compilerOptions, include: [], files: [face] }),
  );
  try {
    const args = [compiler, ...QUICK_TSC.flags, '-p', config];
    const env = { ...process.env, ...QUICK_TSC.env };
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8', env });
    if (status !== 0) throw new Error(`Failed to generate the type declarations:\n${stdout}`);
  } finally {
    rmSync(config, { force: true });
  }
  const reached = new Set<string>();
  const reach = (path: string): void => {
    if (reached.has(path)) return;
    reached.add(path);
    const text = readFileSync(join(types, path), 'utf8').replace(
      SPECIFIER,
      (_whole, before: string, quote: string, target: string) => {
        const name = relativeTo(posix.dirname(path), target).replace(/\.ts$/, '');
        reach(posix.join(posix.dirname(path), `${name}.d.ts`));
        return `${before}${quote}${name}.js${quote}`;
      },
    );
    writeFileSync(join(types, path), text);
  };
  const entry = relative(top, face).split(sep).join('/').replace(/\.ts$/, '');
  reach(`${entry}.d.ts`);
  // Like the code, the declarations are CommonJS with an ES module on top. Both module systems see the same classes.
  writeFileSync(join(types, 'package.json'), JSON.stringify({ type: 'commonjs' }));
  writeFileSync(join(made, 'index.d.ts'), `export * from './types/${entry}.js';\n`);
  for (const path of readdirSync(types, { recursive: true, encoding: 'utf8' })) {
    if (path.endsWith('.d.ts') && !reached.has(path.split(sep).join('/'))) rmSync(join(types, path));
  }
}

/** Workspace names do not resolve in the package, so use relative paths. */
function relativeTo(from: string, target: string): string {
  const own = /^@mqlab\/(.+)$/.exec(target);
  if (own === null) return target;
  const path = posix.relative(from, own[1]!);
  return path.startsWith('.') ? path : `./${path}`;
}
