/**
 * Applies a mutation to one module as it is loaded in this thread. Files on disk and other threads are not affected.
 *
 * It must be called before the module is loaded. It reports whether the module was loaded, because otherwise the
 * mutation tested nothing.
 */
import { registerHooks } from 'node:module';
import { type Mutation, mutatedText, mutatedUrl } from './mutation.ts';

interface PlantedMutation {
  /** The mutated file was loaded. */
  readonly isLoaded: boolean;
}

/** @throws StaleMutationError */
export function plantMutation(mutation: Mutation): PlantedMutation {
  const url = mutatedUrl(mutation);
  mutatedText(mutation);
  let isLoaded = false;
  registerHooks({
    load(loading, context, nextLoad) {
      const loaded = nextLoad(loading, context);
      if (loading !== url) return loaded;
      isLoaded = true;
      return { ...loaded, source: mutatedText(mutation) };
    },
  });
  return {
    get isLoaded() {
      return isLoaded;
    },
  };
}
