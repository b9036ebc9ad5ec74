/** Gives editors the JSON Schema of `mqlab.yaml`, which `npm run docs` generates. */
import { existsSync, lstatSync, readFileSync, writeFileSync } from 'node:fs';

const COPY = 'mqlab.schema.json';
const INSTALLED = `node_modules/mqlab/dist/labs/check/${COPY}`;

export function schemaText(): string {
  return readFileSync(new URL('../check/mqlab.schema.json', import.meta.url), 'utf8');
}

/** The schema's path from the current directory. A project that has not installed mqlab gets a copy. */
export function provideSchema(): { readonly path: string; readonly isNew: boolean } {
  if (existsSync(INSTALLED)) return { path: INSTALLED, isNew: false };
  const isNew = lstatSync(COPY, { throwIfNoEntry: false }) === undefined;
  if (isNew) writeFileSync(COPY, schemaText(), { flag: 'wx' });
  return { path: COPY, isNew };
}
