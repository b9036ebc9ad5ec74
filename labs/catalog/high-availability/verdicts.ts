/** Judges C46 and C94 from whether each system accepted writes again before its killed node was restarted. */
import { formatQuantity } from '@mqlab/reports/format.ts';
import { type Judgement, type MeasuredClaim, verdictIf } from '../../kit/measured-claim.ts';
import { type Outage, TIMES } from './outage.ts';
import { type System, TITLES } from './systems.ts';

type Judged = Exclude<System, 'rabbitmq-unasked'>;

export type Values = Readonly<
  Record<Judged, { readonly outage: Pick<Outage, 'unavailableMs' | 'lost'>; readonly isRecorded?: boolean }>
>;

/** An outage of this length ended only because the node was restarted. */
const IS_BACK_MS = TIMES.downMs - 1_000;

function failsOver(all: Values, system: Judged): boolean {
  const { unavailableMs, lost } = all[system].outage;
  return unavailableMs < IS_BACK_MS && lost === 0;
}

function evidence(all: Values, systems: readonly Judged[]): Omit<Judgement, 'verdict'> {
  const texts = systems.map((system) => {
    const { outage, isRecorded } = all[system];
    const values = `${formatQuantity(outage.unavailableMs, 'ms')}, ${outage.lost} lost`;
    return `${TITLES[system]}: ${values}${isRecorded === true ? ' (recorded)' : ''}`;
  });
  return {
    scope: `write outage when the leader of three nodes was killed and restarted after ${TIMES.downMs / 1_000} s. ${texts.join('; ')}`,
    basis: systems.some((system) => all[system].isRecorded) ? 'recorded' : 'measured',
  };
}

export const MEASURED_CLAIMS: readonly MeasuredClaim<Values>[] = [
  {
    claim: 'C46',
    expected: ['conditional'],
    judge: (all) => ({
      verdict: verdictIf(failsOver(all, 'mqlab') && failsOver(all, 'kafka'), 'conditional'),
      ...evidence(all, ['mqlab', 'kafka']),
    }),
  },
  {
    claim: 'C94',
    expected: ['conditional'],
    judge: (all) => ({
      verdict: verdictIf(
        failsOver(all, 'kafka') && !failsOver(all, 'rabbitmq-classic'),
        failsOver(all, 'rabbitmq-quorum') ? 'conditional' : 'confirmed',
      ),
      ...evidence(all, ['kafka', 'rabbitmq-classic', 'rabbitmq-quorum']),
    }),
  },
];
