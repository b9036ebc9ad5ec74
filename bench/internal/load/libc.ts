import { addon } from '@mqlab/core/addons/addons.ts';

/** Binds a C library function with numeric arguments and result. Returns null except on 64-bit Linux with koffi. */
export function libcFunction(declaration: string): ((...args: number[]) => number) | null {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return null;
  try {
    return addon('koffi')?.load(null).func(declaration) ?? null;
  } catch {
    return null; // This C library lacks the function.
  }
}
