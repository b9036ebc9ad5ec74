/** The effects that the user lists with a command or a function. Each returns all effects so far, oldest first. */

import { type CommandResult, endingOf, lastOutputOf } from './child.ts';
import type { EffectSource } from './effect-source.ts';

const LINES = { flag: '--effects', name: 'effects', unit: 'line' };

export function commandEffects(
  run: () => Promise<CommandResult>,
  mask: (text: string) => string = String,
): EffectSource {
  return {
    ...LINES,
    read: async () => {
      const result = await run();
      const { exitCode, stdout, stderr, isTruncated } = result;
      // A line that was cut off would look like a loss.
      if (isTruncated) throw new Error('printed more than 64 MB');
      // grep exits with 1 if it finds nothing.
      if (exitCode === 0 || (exitCode === 1 && stderr.trim() === ''))
        return stdout.split('\n').map((text) => ({ text }));

      throw new Error(`${endingOf(result)}: ${lastOutputOf(result, mask)}`);
    },
  };
}

export function functionEffects(read: () => Iterable<unknown> | Promise<Iterable<unknown>>): EffectSource {
  const textOf = (each: unknown): string => (typeof each === 'object' ? JSON.stringify(each) : String(each));
  return {
    ...LINES,
    read: async () => {
      const found = await read();
      return [...(typeof found === 'string' ? found.split('\n') : found)].map((each) => ({ text: textOf(each) }));
    },
  };
}
