/** The causes that only a variant of a fault shows. It reads only a history. */
import type { Case, Cause } from '../judge/causes.ts';
import { hasFailed } from '../judge/disturbances.ts';
import { isAnonymous, isCall, shapeOf } from '../judge/failed-calls.ts';
import { eventsOf, finalReadOf, scenarioOf } from '../judge/history.ts';
import { BETWEEN, type Between } from './between.ts';
import { FAILED_COPY } from './failed-copy.ts';
import { BUFFER_FILLED, type Filled } from './full-buffer.ts';
import { DESTINATION_MISSING } from './missing-destination.ts';
import { OWN_CALL, type OwnCall } from './own-call.ts';
import { BETWEEN_READS } from './zombie.ts';

/** The service let go of the message after a failed call. */
const DROPS: readonly Cause[] = [
  'gave-up',
  'unawaited-failure',
  'unread-error',
  'rejected',
  'multiple-ack',
  'passed-uncommitted',
];

/** @param usual Infers any other cause. */
export function variantCauseOf(given: Case, usual: (given: Case) => Cause): Cause {
  const { history, finding, fault, id } = given;
  const factOf = (type: string): unknown => eventsOf(history, 'fault').find(({ fact }) => fact?.type === type)?.fact;
  const filled = factOf(BUFFER_FILLED.type) as Filled | undefined;
  // The first message found an empty buffer, so its loss is that of a timeout or an exit.
  const isDropped = filled && finding.kind === 'lost' && !finding.ids.includes(filled.first) && !factOf('killed');
  if (filled && (finding.kind === 'stuck' || isDropped)) return 'full-buffer';
  const copy = factOf(FAILED_COPY.type) as { readonly id: string } | undefined;
  if (copy && finding.kind === 'stuck' && isCopyWaiting(given, copy.id)) return 'unreleased-claim';
  const own = factOf(OWN_CALL.type) as OwnCall | undefined;
  if (own !== undefined)
    return causeAtOwnCall(given, own, usual({ ...given, fault: { ...fault, kinds: [own.failure] } }));
  const between = factOf(BETWEEN.type) as Between | undefined;
  if (between === undefined || between.ids.includes(id) || finding.kind === 'stuck') {
    const cause = usual(given);
    if (copy?.id === id && (cause === 'redelivered' || cause === 'no-transaction')) return 'no-deduplication';
    if (cause === 'two-instances' && scenarioOf(history).fault.name.endsWith(BETWEEN_READS)) return 'stale-check';
    const isMissing = factOf(DESTINATION_MISSING.type) && !factOf('closed-instead');
    return isMissing && DROPS.includes(cause) ? 'missing-destination' : cause;
  }
  if (finding.kind === 'lost' && isMistaken(given, between)) return 'wrong-item';
  if (finding.kind === 'lost' && isPassedBySkip(given, between)) return 'skip-ahead';
  return usual({ ...given, fault: { ...fault, kinds: [between.failure] } });
}

/** Whether the service has looked up the copy of a dead letter, and has then neither finished it nor failed. */
function isCopyWaiting({ history }: Case, id: string): boolean {
  const after = history.slice(
    history.findIndex((each) => each.type === 'fault' && each.fact?.type === FAILED_COPY.type),
  );
  const calls = after.filter(isCall).filter((each) => !isAnonymous(each) && each.ids.includes(id));
  const isOpen = finalReadOf(history).messages.some((each) => each.id === id && !each.isCommitted);
  const hasExited = eventsOf(after, 'fault').some(({ label }) => label === 'exit');
  return isOpen && !hasExited && calls.length > 0 && !calls.some(hasFailed);
}

/** @param usual What the failure would explain without an unusual record. */
function causeAtOwnCall({ history, finding, id }: Case, own: OwnCall, usual: Cause): Cause {
  const isHit = eventsOf(history, 'failed').some(({ ids }) => ids.includes(id));
  const hasEnded = eventsOf(history, 'fault').some(({ label }) => label === 'exit' || label === 'SIGKILL');
  if (finding.ids.includes(own.id) && own.kind === 'duplicate' && finding.kind !== 'stuck')
    return finding.ids.length === 1 || finding.isAnonymous ? 'failed-deduplication' : usual;
  const isAbandoned = finding.kind === 'stuck' || (finding.kind === 'lost' && !isHit && !hasEnded);
  return isAbandoned && own.kind !== 'duplicate' ? 'failed-bad-record' : usual;
}

/** Whether the commit or the acknowledgement that passed the message was that of an unusual record. */
function isPassedBySkip({ history, id }: Case, { ids: unusual }: Between): boolean {
  const all = eventsOf(history, 'acknowledged');
  const at = all.findIndex((each) => each.records.some((one) => one.id === id));
  // The delivery that an acknowledgement of several messages names has the next event.
  const { records = [] } = all[all[at]?.by === 'multiple' ? at + 1 : at] ?? {};
  const [last] = records.toSorted((a, b) => b.position - a.position);
  return last !== undefined && unusual.includes(last.id);
}

/** Whether just one earlier message got the retry or the dead letter that the failed one did not. */
function isMistaken({ history, id }: Case, { ids: unusual }: Between): boolean {
  const calls = history.filter(isCall).filter((each) => !isAnonymous(each));
  const at = calls.findLastIndex(({ ids }) => ids.includes(id));
  const { messages } = finalReadOf(history);
  const own = messages.findIndex((each) => each.id === id);
  if (at < 0) return false;
  const stepOf = (call: (typeof calls)[number]): string => (call.type === 'request' ? shapeOf(call.label) : call.to);
  const mistaken = messages.slice(0, own).filter((other) => {
    const isSame = (call: (typeof calls)[number]): boolean =>
      call.ids.includes(other.id) && call.process === calls[at]!.process && stepOf(call) === stepOf(calls[at]!);
    if (unusual.includes(other.id) || !calls.slice(0, at + 1).some(isSame)) return false;
    return other.deadLetter !== undefined || calls.slice(at + 1).some(isSame);
  });
  return mistaken.length === 1;
}
