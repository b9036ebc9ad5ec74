import { cpus, release, totalmem, type } from 'node:os';
import { missingAddons } from '@mqlab/core/addons/addons.ts';
import type { Machine } from '@mqlab/reports/run-data.ts';

/** Describes this machine for run data. */
export function thisMachine(): Machine {
  const cores = cpus();
  const missing = missingAddons();
  return {
    cpu: (cores[0]?.model ?? 'unknown').trim(),
    cores: cores.length,
    memoryBytes: totalmem(),
    kernel: `${type()} ${release()}`,
    node: process.version,
    ...(missing.length > 0 && { missingAddons: missing }),
  };
}
