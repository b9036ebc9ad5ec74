/**
 * A bundler plugin that preserves `import.meta.url`. Each module gets the URL that it would have if `dist/` were the
 * checkout with `.js` for `.ts`. A module that is started or loaded by URL becomes a separate file.
 */
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import type { Plugin, PluginContext } from 'rolldown';
import { minifySync } from 'rolldown/utils';

/** The name prefix of third-party chunks. */
export const OTHERS = 'others-';
const OWN = /^(core|labs|bench|reports)\//;
/** `new URL('./thread.ts', import.meta.url)` refers to a program, unless its text is being read. */
const MODULE_URL = /(readFile(?:Sync)?\(\s*)?new URL\(\s*(['"])([^'"]+\.ts)\2\s*,\s*import\.meta\.url,?\s*\)/g;
const COMPUTED_MODULE_URL = /new URL\(\s*`[^`]*\.ts`\s*,\s*import\.meta\.url/;
const OWN_PACKAGE = /import\.meta\.resolve\(\s*'@mqlab\/([^']+)'\s*\)/g;
const PLACE = /__place\("([^"]+)"\)/g;
/** Built-in modules that `older-node/` completes for older Node versions. */
const YOUNG = ['module', 'zlib', 'sqlite'];

/** `format` is `esm` for the programs, `cjs` for the library, and `image` for a program in one CommonJS script. */
export function placesPlugin(top: string, format: 'esm' | 'cjs' | 'image', modules: Set<string>): Plugin {
  const older = join(top, 'labs/package/older-node');
  const programs = new Set<string>();
  const pathOf = (id: string): string => relative(top, id).split(sep).join('/');
  const emit = (context: PluginContext, module: string): void => {
    const fileName = pathOf(module).replace(/\.ts$/, '.js');
    if (format !== 'esm' || programs.has(fileName)) return;
    programs.add(fileName);
    context.emitFile({ type: 'chunk', id: module, fileName });
  };
  return {
    name: 'places',
    resolveId(source, importer) {
      const name = YOUNG.find((each) => source === `node:${each}`);
      if (name === undefined || importer === undefined || importer.startsWith(older)) return null;
      return OWN.test(pathOf(importer)) ? join(older, `${name}.ts`) : null;
    },
    transform(code, id) {
      modules.add(id);
      const path = pathOf(id);
      const others = /^(?:.*\/)?node_modules\/(.*)$/.exec(path);
      // Files that third-party modules read are in `packages/`.
      if (others !== null && code.includes('import.meta.url'))
        return code.replaceAll('import.meta.url', `__place("packages/${others[1]}")`);
      if (!OWN.test(path) || path.startsWith('labs/package/older-node/')) return null;
      if (COMPUTED_MODULE_URL.test(code)) throw new Error(`${path}: a computed module path cannot be bundled`);
      // Any module can become the entry of a thread after it has been transformed, so each loads the substitutes.
      const isProgram = format !== 'cjs' && path.endsWith('.ts');
      if (!isProgram && !code.includes('import.meta')) return null;
      const placed = code
        .replace(MODULE_URL, (whole, isText: string | undefined, _quote, target: string) => {
          if (isText !== undefined) return whole;
          emit(this, resolve(dirname(id), target));
          return `new URL('${target.replace(/\.ts$/, '.js')}', import.meta.url)`;
        })
        .replace(OWN_PACKAGE, (_whole, target: string) => {
          if (target.endsWith('.ts')) emit(this, join(top, target));
          const from = posix.relative(posix.dirname(path), target);
          return `new URL('${from.replace(/\.ts$/, '.js')}', import.meta.url).href`;
        })
        .replace(/import\.meta\.dirname/g, "fileURLToPath(new URL('.', import.meta.url))")
        .replace(/import\.meta\.url/g, `__place("${path.replace(/\.ts$/, '.js')}")`);
      const needsPath = placed.includes('fileURLToPath(new URL(') && !/import \{[^}]*\bfileURLToPath\b/.test(placed);
      const head = [
        ...(isProgram ? [`import ${JSON.stringify(join(older, 'globals.ts'))};`] : []),
        ...(needsPath ? ["import { fileURLToPath } from 'node:url';"] : []),
      ];
      return { code: `${head.join(' ')}${placed}`, moduleType: 'ts' };
    },
    renderChunk(code, chunk) {
      const up = posix.relative(posix.dirname(chunk.fileName), '.') || '.';
      const here = format === 'esm' ? 'import.meta.url' : "require('node:url').pathToFileURL(__filename)";
      const placed = code.replace(PLACE, (_whole, path: string) => `new URL("${up}/${path}", ${here}).href`);
      return chunk.name.startsWith(OTHERS) ? minifySync(chunk.fileName, placed, { module: true }).code : placed;
    },
  };
}
