/** Bundles a preact entry point into one script for the browser. Only builds load it, because it needs rolldown. */
import { rolldown } from 'rolldown';

/**
 * @param modules Receives the path of every bundled module, for the license list.
 * @param name The variable that holds the exports of the entry point.
 */
export async function bundleView(input: string, modules: Set<string>, name?: string): Promise<string> {
  // The JSX options come from the tsconfig.json next to each file.
  const bundle = await rolldown({ input, platform: 'browser' });
  const { output } = await bundle.generate({ format: 'iife', name, comments: false, minify: true });
  for (const id of output[0].moduleIds) modules.add(id);
  return output[0].code;
}
