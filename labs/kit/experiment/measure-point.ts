/** Measures one point of an experiment in this thread. */
import { type Environment, withRecords } from '../environment.ts';
import { openTarget } from '../targets/open-target.ts';
import type { TargetKind } from '../targets/target.ts';
import type { Experiment, Readings } from './experiment.ts';

export interface PointSettings extends Environment {
  readonly target: TargetKind;
  readonly seed: number;
}

export async function measurePoint(experiment: Experiment, settings: PointSettings): Promise<Readings> {
  const readings = await experiment.measure?.(settings.parameters ?? {}, {
    ...(await withRecords(settings)),
    open: (kind, broker, cluster) => openTarget(kind, { ...settings, ...cluster, broker }),
  });
  return readings ?? {};
}
