/** Collects the licenses of the bundled third-party packages. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** `modules` has the paths of all bundled modules. */
export function licencesOf(modules: ReadonlySet<string>): string {
  const folders = new Set<string>();
  for (const module of modules) {
    const found = /^(.*\/node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(module.replaceAll('\\', '/'));
    if (found !== null) folders.add(found[1]!);
  }
  const texts = [...folders].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Record<
      string,
      string
    >;
    const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
    return `${name} ${version} (${license})\n\n${file === undefined ? '' : readFileSync(join(folder, file), 'utf8').trim()}\n`;
  });
  texts.push(readFileSync(join(import.meta.dirname, 'older-node/zstd/libzstd-licence.txt'), 'utf8'));
  return `Third-party software in this package, and its licenses.\n\n${texts.join('\n---\n\n')}`;
}
