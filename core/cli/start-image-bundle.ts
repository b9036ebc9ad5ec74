/** What the start images of a checkout (`start-image-maker.ts`) and of the installed package have in common. */
import { createHash } from 'node:crypto';
import type { Plugin } from 'rolldown';

/** Left out of an image, because the launcher does not use one with the flags that need it. */
export const FIXTURE = './broker-fixture.ts';
/** Large libraries that only TLS needs. They stay out of an image, which is read and compiled as a whole. */
export const LIBRARIES = ['asn1js', 'node-forge', 'pkijs'];
const ON_DEMAND = [...LIBRARIES, 'node:http', 'node:https', 'node:tls'];
const LOADER = '\0on-demand:';

/**
 * Requires each module that only TLS or OAuth needs when the module that imports it runs. A plain external would be
 * required at the top of the image.
 *
 * @param pathOf What the image requires for a library.
 */
export function onDemandPlugin(pathOf = (library: string): string => library): Plugin {
  return {
    name: 'on-demand',
    resolveId: (source, importer) => {
      if (importer?.startsWith(LOADER)) return { id: source, external: true };
      if (!ON_DEMAND.includes(source)) return null;
      return `${LOADER}${LIBRARIES.includes(source) ? pathOf(source) : source}`;
    },
    load: (id) => (id.startsWith(LOADER) ? `module.exports = require('${id.slice(LOADER.length)}');` : null),
  };
}

/** The name has a hash of the code, because V8 checks only the length of the source of a code cache. */
export function imageOf(program: string, bundled: string): { readonly name: string; readonly code: string } {
  // A single character outside Latin-1 would make V8 store the whole source with two bytes per character.
  const code = bundled.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return { name: `${program}-${createHash('sha256').update(code).digest('hex').slice(0, 16)}.cjs`, code };
}
