/** The lab's measurements: heat maps and charts from the simulator, and costs from a real cluster. */
import { judgeMeasured } from '../../kit/figures.ts';
import type { FigureContext, LabFigures, SimulateContext } from '../../kit/lab.ts';
import { type Answers, observeAnswers } from './figures/answers.ts';
import { measurePrice } from './figures/cost.ts';
import { drawReplicas, type Replicas } from './figures/replicas.ts';
import { makeSetupsMap, type SetupsMap } from './figures/setups-map.ts';
import { MEASURED_CLAIMS } from './verdicts.ts';

const MAP_RUNS = { quick: 2, full: 20 } as const;

interface Simulated {
  readonly answers: Answers;
  readonly replicas: Replicas;
  readonly map: SetupsMap;
}

/** Simulates what each acks setting waits for, the replicas over time, and each setup under each fault. */
export async function simulateAcks({ input, seed, profile }: SimulateContext): Promise<Simulated> {
  return {
    answers: await observeAnswers(seed),
    replicas: await drawReplicas(input, seed),
    map: await makeSetupsMap(input, seed, MAP_RUNS[profile]),
  };
}

export async function acksFigures(context: FigureContext): Promise<LabFigures> {
  const { answers, replicas, map } = context.simulated as Simulated;
  context.progress('throughput and latency');
  const price = await measurePrice(context);
  return {
    figures: { ...answers.figures, ...replicas.figures, ...map.figures, ...price.figures },
    charts: {
      answers: answers.chart,
      ...replicas.charts,
      loss: map.loss,
      waiting: map.waiting,
      ...price.charts,
    },
    price: price.price,
    verdicts: [
      ...judgeMeasured(MEASURED_CLAIMS, { waitsAsSaid: answers.isConfirmed }, 'sim'),
      ...judgeMeasured(MEASURED_CLAIMS, { cost: price.figures }, 'local'),
    ],
  };
}
