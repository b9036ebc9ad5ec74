/**
 * Loads the native addons. No other module does, so this one knows which are missing.
 *
 * Invariant: every addon is optional. One that is not installed, throws on load or is disabled by `--no-addons` is
 * null, and its caller uses a fallback. Each is tried once per thread, on first use, because most processes never need
 * most of them.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

interface Addons {
  '@node-rs/crc32': typeof import('@node-rs/crc32');
  'lz4-napi': typeof import('lz4-napi');
  snappy: typeof import('snappy');
  koffi: typeof import('koffi');
}
type AddonName = keyof Addons;

export const LINUX_64 = process.platform === 'linux' && ['x64', 'arm64', 'riscv64', 'loong64'].includes(process.arch);
const USES_KOFFI = LINUX_64 || process.platform === 'darwin';

/** The packages to try for each addon, in order. An addon that this platform does not use has none. */
const PACKAGES: Readonly<Record<AddonName, readonly string[]>> = {
  // The package's own loader would add 3 ms to a broker's start. It finds the binaries for musl and other systems.
  '@node-rs/crc32': [...(LINUX_64 ? [`@node-rs/crc32-linux-${process.arch}-gnu`] : []), '@node-rs/crc32'],
  'lz4-napi': ['lz4-napi'],
  snappy: ['snappy'],
  // koffi's JavaScript wrapper would add 6 ms to a broker's start. The installed package has only the native part.
  koffi: USES_KOFFI ? [`@koromix/koffi-${process.platform}-${process.arch}`, 'koffi'] : [],
};

/** See getauxval(3). */
const [AT_HWCAP, HWCAP_ATOMICS] = [16n, 1n << 8n];

const require = createRequire(import.meta.url);
const loaded = new Map<AddonName, unknown>();
let failureListener: (() => void) | null = null;

/** Returns null if the addon does not load, or if this platform does not use it. */
export function addon<Name extends AddonName>(name: Name): Addons[Name] | null {
  if (!loaded.has(name)) {
    loaded.set(name, name === 'snappy' && !canRunSnappy() ? null : firstThatLoads(PACKAGES[name]));
    reportFailure();
  }
  return loaded.get(name) as Addons[Name] | null;
}

/** Lists the addons that this platform uses and that do not load. It tries all of them, which takes about 20 ms. */
export function missingAddons(): AddonName[] {
  return (Object.keys(PACKAGES) as AddonName[]).filter((name) => addon(name) === null && hasFailed(name));
}

/** Calls `listener` once, as soon as an addon has failed to load in this thread. It replaces an earlier listener. */
export function onAddonFailure(listener: () => void): void {
  failureListener = listener;
  reportFailure();
}

function reportFailure(): void {
  const listener = failureListener;
  if (listener === null || ![...loaded.keys()].some(hasFailed)) return;
  failureListener = null;
  listener();
}

function hasFailed(name: AddonName): boolean {
  return loaded.get(name) === null && PACKAGES[name].length > 0;
}

function firstThatLoads(packages: readonly string[]): unknown {
  for (const name of packages) {
    try {
      return require(name);
    } catch {
      // Try the next package.
    }
  }
  return null;
}

/** On an ARMv8.0 processor, as in a Raspberry Pi 4, loading it kills the process with an illegal instruction. */
function canRunSnappy(): boolean {
  if (process.platform !== 'linux' || process.arch !== 'arm64') return true;
  try {
    const pairs = readFileSync('/proc/self/auxv');
    for (let at = 0; at < pairs.length; at += 16)
      if (pairs.readBigUInt64LE(at) === AT_HWCAP) return (pairs.readBigUInt64LE(at + 8) & HWCAP_ATOMICS) !== 0n;
  } catch {
    // The processor is unknown.
  }
  return false;
}
