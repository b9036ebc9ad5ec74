import { join } from 'node:path';
import { bundleView } from '../kit/bundle-view.ts';

/** Bundles the console's page script. `modules` receives the path of every bundled module. */
export function bundlePage(modules = new Set<string>()): Promise<string> {
  return bundleView(join(import.meta.dirname, 'page/main.tsx'), modules);
}
