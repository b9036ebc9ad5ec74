import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

/**
 * Loads a native module on first use, and throws if it does not load.
 *
 * @deprecated Use `addon` in `addons/addons.ts`, or the codecs in `addons/codecs.ts`, which have fallbacks.
 */
export function nativeCodec<Module>(name: string): () => Module {
  let loaded: Module | null = null;
  return () => {
    loaded ??= require(name) as Module;
    return loaded;
  };
}
