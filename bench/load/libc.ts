import { createRequire } from 'node:module';

/** Binds a C library function with numeric arguments and result. Returns null except on 64-bit Linux with koffi. */
export function libcFunction(declaration: string): ((...args: number[]) => number) | null {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return null;
  const require = createRequire(import.meta.url);
  // The installed package includes only koffi's native part, because koffi itself has an install script.
  for (const name of [`@koromix/koffi-linux-${process.arch}`, 'koffi']) {
    try {
      return (require(name) as typeof import('koffi')).load(null).func(declaration);
    } catch {
      // Try the next name.
    }
  }
  return null;
}
