/**
 * The worker program behind a report's controls. It runs a lab's experiment as `--sweep` does, on the default records.
 * Each request gets one response, and the page waits for it before it sends the next (`latest-request.ts`).
 */

import { sharedInput } from '@mqlab/bench/common/records-file/input.ts';
import type { Experiment, Readings } from '../../../kit/experiment/experiment.ts';
import { measurePoint } from '../../../kit/experiment/measure-point.ts';
import type { LabParameters, ParameterValues } from '../../../kit/parameters/parameter.ts';
import { parseValues } from '../../../kit/parameters/values.ts';
import type { ProgramContext, Receive } from './program.ts';

export interface PointRequest {
  readonly lab: string;
  readonly given: ParameterValues;
  /** If set, the point is also simulated. */
  readonly seed?: number;
}

export interface Point extends Pick<Experiment, 'metrics' | 'method'> {
  readonly parameters: LabParameters;
  readonly predicted: Readings;
  readonly measured?: Readings;
  /** The records of each queue or partition. */
  readonly load: readonly number[];
}

export function start({ post, loadLab }: ProgramContext<Point>): Receive<PointRequest> {
  return async ({ lab: name, given: texts, seed }) => {
    const lab = await loadLab(name);
    const { experiment } = await lab.experiment!();
    const given = parseValues(lab, texts);
    const input = await sharedInput();
    const point: Point = {
      parameters: lab.parameters!,
      metrics: experiment.metrics,
      method: experiment.method,
      predicted: experiment.predict(given, input, 'sim'),
      load: lab.pipeline!(given, input).load,
    };
    if (seed === undefined) return post(point);
    experiment.check?.(given, input, 'sim');
    post({ ...point, measured: await measurePoint(experiment, { target: 'sim', seed, parameters: given }) });
  };
}
