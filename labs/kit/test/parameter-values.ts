/** Draws values from the whole ranges of a lab's parameters, and finds what is unexpected with them in the simulator. */

import { sharedInput } from '@mqlab/bench/common/records-file/input.ts';
import fc from 'fast-check';
import { runLab } from '../engine/run-lab.ts';
import { differences, type Experiment } from '../experiment/experiment.ts';
import { measurePoint } from '../experiment/measure-point.ts';
import type { Lab } from '../lab.ts';
import type { LabParameters, Parameter, ParameterValue, ParameterValues } from '../parameters/parameter.ts';

const STEPS = 1000;

/** Both ends of the range, and values between them on a logarithmic scale. */
function valueArbitrary(parameter: Parameter): fc.Arbitrary<ParameterValue> {
  if ('choices' in parameter) return fc.constantFrom(...parameter.choices);
  const { unit = 'count', min, max } = parameter;
  const between = fc.noBias(fc.nat(STEPS)).map((step) => {
    const value = Number((min + (max - min + 1) ** (step / STEPS) - 1).toPrecision(3));
    return Math.min(max, Math.max(min, unit === 'count' || unit === 'bytes' ? Math.round(value) : value));
  });
  return fc.oneof({ arbitrary: between, weight: 3 }, { arbitrary: fc.constantFrom(min, max), weight: 1 });
}

/** Any subset of the parameters. */
export function valuesArbitrary(parameters: LabParameters): fc.Arbitrary<ParameterValues> {
  const fields = Object.entries(parameters).map(([name, parameter]) => [name, valueArbitrary(parameter)]);
  return fc.record(Object.fromEntries(fields), { requiredKeys: [], noNullPrototype: true }) as never;
}

/** One line per metric that differs from the model. */
export async function pointProblems(experiment: Experiment, parameters: ParameterValues): Promise<string[]> {
  const predicted = experiment.predict(parameters, await sharedInput(), 'sim');
  const measured = await measurePoint(experiment, { parameters, target: 'sim', seed: 1 });
  return differences(experiment, 'sim', predicted, measured).map(
    (name) => `${name}: predicted ${predicted[name]}, measured ${measured[name]}`,
  );
}

/** One line per unexpected verdict of a short run of the whole lab. `module` replaces the catalog's lab. */
export async function labProblems({ name }: Lab, parameters: ParameterValues, module?: string): Promise<string[]> {
  const options = { profile: 'quick', targets: ['sim'], workers: 1, quickRunsMin: 8, searchMsMax: 0 } as const;
  const { data } = await runLab(name, { ...options, parameters, module });
  return data.verdicts
    .filter(({ verdict, expected }) => verdict !== expected)
    .map(({ scenario, claim, verdict, replay }) => `${scenario ?? claim}: ${verdict}. Replay: ${replay}`);
}
