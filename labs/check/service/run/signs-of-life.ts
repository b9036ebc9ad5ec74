/** Tells a slow start from a service that waits for something else. Its log may go to a file. */
import type { Usage } from '../rig/child.ts';
import type { Instance } from '../rig/instance.ts';
import type { Rig } from '../rig/rig.ts';
import { SILENCE_MS_MAX } from '../timing.ts';

const SAMPLE_MS = 2000;
/** An idle runtime stays below this share of a core, and one that starts on a busy machine above it. */
const CPU_SHARE_MIN = 0.04;

const samples = new WeakMap<Instance, Usage & { readonly atMs: number; readonly workAtMs: number }>();

/** When it last used the CPU or wrote to a file. It notices that only while it is called repeatedly. */
export function workAtMsOf(rig: Rig, instance: Instance): number {
  const { startedAtMs, child } = instance;
  const last = samples.get(instance) ?? { cpuMs: 0, fileBytes: 0, atMs: startedAtMs, workAtMs: startedAtMs };
  const atMs = rig.now();
  const usage = atMs - last.atMs < SAMPLE_MS ? undefined : rig.processes.usageOf?.(child);
  if (usage === undefined) return last.workAtMs;
  const hasWorked = usage.cpuMs - last.cpuMs > CPU_SHARE_MIN * (atMs - last.atMs) || usage.fileBytes !== last.fileBytes;
  const workAtMs = hasWorked ? atMs : last.workAtMs;
  samples.set(instance, { ...usage, atMs, workAtMs });
  return workAtMs;
}

/** With `--start-timeout`, it needs no sign of life. */
export function mayBeStarting(rig: Rig, instance: Instance, silenceMs = SILENCE_MS_MAX): boolean {
  const { startTimeout, startTimeoutMs } = rig.settings;
  if (rig.now() - instance.startedAtMs > startTimeoutMs) return false;
  return startTimeout !== undefined || rig.now() - workAtMsOf(rig, instance) <= silenceMs;
}
