/** The worker thread that measures simulated points. */
import { loadAnyLab } from '../any-lab.ts';
import type { Readings } from '../experiment/experiment.ts';
import { measurePoint, type PointSettings } from '../experiment/measure-point.ts';

export interface PointTask extends PointSettings {
  readonly lab: string;
}

/** An error that Piscina passes on loses its name, which decides the exit code. */
export type PointReply =
  { readonly readings: Readings } | { readonly error: Pick<Error, 'name' | 'message' | 'stack'> };

export default async function measure({ lab, ...settings }: PointTask): Promise<PointReply> {
  try {
    const { experiment } = await (await loadAnyLab(lab)).experiment!();
    return { readings: await measurePoint(experiment, settings) };
  } catch (error) {
    const { name, message, stack } = error as Error;
    return { error: { name, message, stack } };
  }
}
