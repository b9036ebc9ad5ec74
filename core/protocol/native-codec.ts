import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

/** Loads a native module on first use, because most processes never need most codecs. */
export function nativeCodec<Module>(name: string): () => Module {
  let loaded: Module | null = null;
  return () => {
    loaded ??= require(name) as Module;
    return loaded;
  };
}
