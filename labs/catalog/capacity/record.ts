/** Records one broker's throughput, for plans that are computed on a busy machine. A disturbed run is rejected. */

import type { Figures } from '@mqlab/bench/capacity/estimate/figures.ts';
import { isDisturbed } from '@mqlab/bench/capacity/estimate/figures.ts';
import { measureCapacity } from '@mqlab/bench/capacity/measurement/measure.ts';
import { MEASURE_PLANS } from '@mqlab/bench/capacity/measurement/measure-plans.ts';
import { figuresOf } from '@mqlab/bench/capacity/measurement/measured-figures.ts';
import type { LabRecorder } from '@mqlab/bench/common/measure/recording.ts';
import { readInput } from '@mqlab/bench/common/records-file/input.ts';

export const recorder: LabRecorder<Figures> = {
  systems: ['mqlab'],
  file: new URL('../../../bench/capacity/measurement/recorded.json', import.meta.url),
  async measure(_system, progress) {
    const { quick } = MEASURE_PLANS;
    const taken = await measureCapacity({
      plan: { ...quick, sizes: quick.sizes.map((size) => ({ ...size, pairs: 5, fractions: [0.25, 0.5, 0.75, 0.9] })) },
      records: (await readInput()).map(({ value }) => value),
      recordsName: 'input records',
      deadline: Number.POSITIVE_INFINITY,
      progress,
    });
    const result = figuresOf(taken);
    if (!isDisturbed(result)) return { versions: {}, result };
    return { unavailable: `other programs used ${Math.round(result['others-per-core']!.value * 100)} % of the CPUs` };
  },
};
