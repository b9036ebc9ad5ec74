/** The flags and arguments that `mqlab exercise` and `mqlab course` share. */
import { type Flag, flag } from '@mqlab/core/cli/kit/flags.ts';

export function langFlag(fallback = 'as given to start'): Flag {
  return flag('--lang <lang>', `The language of the text: en or zh (default: ${fallback})`);
}

export function timeoutFlag(): Flag {
  return flag('--timeout <seconds>', 'How long your program may take for one event, in real time (default: 10)');
}

/** Splits `[dir] [-- COMMAND…]`. Without a directory, the parser takes the first word of the command for one. */
export function directoryAndCommand(
  dir: string,
  words: readonly string[],
): [directory: string, command: readonly string[]] {
  return process.argv.at(-words.length - 2) === '--' ? ['.', [dir, ...words]] : [dir, words];
}
