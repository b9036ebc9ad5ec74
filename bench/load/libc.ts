import { createRequire } from 'node:module';

/** A function of the C library whose arguments and result are numbers, by its declaration; null but on 64-bit Linux with koffi. */
export function libcFunction(declaration: string): ((...args: number[]) => number) | null {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return null;
  const require = createRequire(import.meta.url);
  // The installed package has koffi's native part alone: koffi itself would run a script at every install.
  for (const name of [`@koromix/koffi-linux-${process.arch}`, 'koffi']) {
    try {
      return (require(name) as typeof import('koffi')).load(null).func(declaration);
    } catch {
      // The next, or none.
    }
  }
  return null;
}
