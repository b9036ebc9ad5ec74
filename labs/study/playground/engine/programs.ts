/** The programs that the page can start, by name. Each is loaded on demand. */
import type { Program } from './program.ts';

// biome-ignore lint/suspicious/noExplicitAny: each has messages of its own
export const PROGRAMS: Readonly<Record<string, () => Promise<Program<any, any>>>> = {
  experiment: () => import('./experiment-program.ts'),
  lab: () => import('./lab-program.ts'),
  playground: () => import('../player.ts'),
};
