// The names that the user manual imports from `mqlab` are the package's promise to programs.
import { expect, test } from 'vitest';
import { MANUALS, parse, read } from '../docs/test/markdown.ts';
import * as mqlab from './index.ts';

/** What the manual of release a9d78c53 imports. Never remove a name without an upgrade step in the changelog. */
const RELEASED = [
  ...['Admin', 'ClientError', 'Consumer', 'Producer', 'ShareConsumer', 'jsonSerializer', 'stringDeserializer'],
  ...['startBroker', 'startCluster', 'checkConsumer', 'checkService'],
  ...['defineLab', 'runLabFile', 'type LabMessage', 'type LabStore'],
];
/** What the manual imports. Add a name here when an example begins to import it. */
const IMPORTED = [...RELEASED];

const IMPORT = /import (type )?\{([^}]*)\} from ['"]mqlab['"]|\{([^}]*)\} = require\(['"]mqlab['"]\)/g;

function importsOf(code: string): string[] {
  return [...code.matchAll(IMPORT)].flatMap(([, type = '', imported, required]) =>
    (imported ?? required)!
      .split(',')
      .flatMap((each) => /(type )?\w+/.exec(type + each.trim())?.[0] ?? [])
      .filter((name) => name !== 'type'),
  );
}

test('importsOf() finds the values and types of an import and of a require', () => {
  const code = `import { a, b as c, type D } from 'mqlab'; import type { E } from "mqlab"; import { f } from 'other';
    const { g, h: i } = require('mqlab');`;
  expect(importsOf(code)).toEqual(['a', 'b', 'type D', 'type E', 'g', 'h']);
});

test('the code blocks of the manual import exactly the listed names from mqlab', () => {
  const blocks = MANUALS.flatMap((page) => parse(read(page)).blocks);
  expect(new Set(blocks.flatMap(({ content }) => importsOf(content)))).toEqual(new Set(IMPORTED));
});

test('the package exports every listed name', () => {
  const values = IMPORTED.filter((name) => !name.startsWith('type '));
  expect(Object.keys(mqlab)).toEqual(expect.arrayContaining(values));
  // A type does not exist at run time. `npm run types` checks that each name in the entry file resolves.
  const types = IMPORTED.filter((name) => name.startsWith('type ')).map((name) => name.slice('type '.length));
  expect(read('labs/package/index.ts').match(/\w+(?=,| \})/g)).toEqual(expect.arrayContaining(types));
});
