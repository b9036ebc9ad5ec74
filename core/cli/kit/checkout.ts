import { UsageError } from '../../support/usage-error.ts';

/** The same program runs from source in a checkout, and compiled in the installed package. */
const IS_CHECKOUT = import.meta.url.endsWith('.ts');

export function needSources(command: string): void {
  if (!IS_CHECKOUT) throw new UsageError(`${command} needs mqlab's source code: run it in a clone of the repository`);
}
