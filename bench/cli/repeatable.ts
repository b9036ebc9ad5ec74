import { collect } from '@mqlab/core/cli/kit/client-options.ts';
import { Option } from 'commander';

/** Creates a flag whose values are collected in a list. Help shows `defaultText` for the empty list. */
export function repeatable(flags: string, description: string, defaultText: string): Option {
  return new Option(flags, `${description}. Repeatable`).argParser<string[]>(collect).default([], defaultText);
}
