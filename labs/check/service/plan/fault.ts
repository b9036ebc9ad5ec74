/** The scenarios of the search, and their names. `../faults/plugin.ts` explains the points. */
import { isQueued, PUBLISH } from '../broker-terms.ts';
import { definitionOf } from '../faults/list.ts';
import type { Scenario } from '../faults/plugin.ts';
import type { CallEvent } from '../judge/failed-calls.ts';
import type { Suspicion } from '../judge/suspicions.ts';

export type Fault = Scenario;

export const NO_FAULT: Fault = { kind: 'none', point: '' };

/** For example `kill-after@REDIS_ADDR#1`, or `outage@payments/DATABASE_URL#1` among several services. */
export function faultName({ kind, point, variant, service }: Fault): string {
  return kind === 'none' ? kind : `${kind}@${[service, point, variant].filter(Boolean).join('/')}`;
}

/** For people: `a lost response (DATABASE_URL)` for `lost-response@DATABASE_URL#1+2`. */
export function faultTitle(name: string): string {
  const [kind = '', place = ''] = name.split('@');
  const channel = /^(.*?)#/.exec(place)?.[1];
  const { title = kind, step } = definitionOf(kind) ?? {};
  // A fault of the broker only begins at that request.
  return channel === undefined || channel === 'delivery' || step?.family === 'broker' ? title : `${title} (${channel})`;
}

/** The dependency or Kafka API of a point. */
export function channelOf(point: string): string {
  return point.replace(/[#:].*/, '');
}

/** Whether a scenario only loads the service. */
export function isFaultless({ kind }: Pick<Fault, 'kind'>): boolean {
  return kind === 'none' || definitionOf(kind)?.isFaultless === true;
}

/** Whether a scenario would turn the suspicion into damage. */
export function confirms({ kind, point }: Fault, { rule, call }: Suspicion): boolean {
  return definitionOf(kind)?.confirms === rule && (call === undefined || channelOf(point) === channelTo(call));
}

export function channelTo(call: CallEvent): string {
  if (call.type === 'request') return call.to;
  return isQueued(call.to) ? PUBLISH : 'Produce';
}
