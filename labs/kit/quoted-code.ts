/** The pieces of a lab's code that its report quotes, read when the report asks for them. */
import { readFile } from 'node:fs/promises';
import { extractCode } from '@mqlab/reports/code-excerpt.ts';
import type { CodeExcerpt } from '@mqlab/reports/run-data.ts';

/** `lab`: the `import.meta.url` of its `lab.ts`. `names`: the excerpts of each file, whose path counts from there. */
export function quotedCode(
  lab: string,
  names: Readonly<Record<string, readonly string[]>>,
): () => Promise<Readonly<Record<string, CodeExcerpt>>> {
  return async () => {
    const folder = new URL('.', lab).pathname.split('/').at(-2);
    const code: Record<string, CodeExcerpt> = {};
    for (const [path, excerpts] of Object.entries(names)) {
      const source = await readFile(new URL(path, lab), 'utf8');
      const shownPath = new URL(path, `file:///labs/catalog/${folder}/`).pathname.slice(1);
      for (const name of excerpts) code[name] = extractCode(source, shownPath, name);
    }
    return code;
  };
}
