/** The points of a sweep: every combination of the values of one or two parameters. Pure. */
import { sweptValues } from '@mqlab/core/cli/kit/assignments.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Lab } from '../lab.ts';
import type { Parameter, ParameterValue, ParameterValues } from '../parameters/parameter.ts';
import { parameterOf, parseValue, valueText } from '../parameters/values.ts';

const AXES_MAX = 2;
/** Real points run one at a time, and several times each. */
const POINTS_MAX = { simulated: 120, real: 16 } as const;

export interface Axis {
  readonly name: string;
  readonly parameter: Parameter;
  /** Distinct. Numbers are in ascending order. */
  readonly values: readonly ParameterValue[];
}

/**
 * @param lists The comma-separated values by parameter. `all` stands for all choices, unless it is one of them.
 * @throws UsageError for an invalid value, or too many points.
 */
export function axesOf(
  lab: Pick<Lab, 'name' | 'parameters'>,
  lists: Readonly<Record<string, string>>,
  isReal: boolean,
): Axis[] {
  const names = Object.keys(lists);
  if (names.length > AXES_MAX)
    throw new UsageError(`--sweep takes one or two parameters, got ${names.join(', ')}. Fix the others with --set`);
  const axes = names.map((name) => axisOf(name, parameterOf(lab, name), lists[name]!));
  const count = axes.reduce((product, { values }) => product * values.length, 1);
  const max = POINTS_MAX[isReal ? 'real' : 'simulated'];
  if (count <= max) return axes;
  throw new UsageError(`--sweep has ${count} points. At most ${max} are allowed${isReal ? ' on real processes' : ''}`);
}

function axisOf(name: string, parameter: Parameter, list: string): Axis {
  if ('choices' in parameter && list === 'all' && !parameter.choices.includes(list))
    return { name, parameter, values: parameter.choices };
  const values = [...new Set(sweptValues(name, list).map((text) => parseValue(name, parameter, text)))];
  return { name, parameter, values: 'choices' in parameter ? values : values.sort((a, b) => Number(a) - Number(b)) };
}

/** The first parameter changes fastest, so the points of a series are adjacent. */
export function gridOf(axes: readonly Axis[], fixed: ParameterValues): ParameterValues[] {
  return axes.reduce(
    (points, { name, values }) => values.flatMap((value) => points.map((point) => ({ ...point, [name]: value }))),
    [fixed],
  );
}

/** For example `queues=8 hot-key=50%`. */
export function labelOf(axes: readonly Axis[], given: ParameterValues): string {
  return axes.map(({ name, parameter }) => `${name}=${valueText(parameter, given[name]!)}`).join(' ');
}
