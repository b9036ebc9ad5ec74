/**
 * A variant of `poison`, `tombstone` and `duplicate`: the call for the unusual record itself fails. That is its dead
 * letter, its deletion, or the lookup that would recognize the copy.
 */
import { isToBroker } from '../broker-terms.ts';
import { isAnonymous, isCall, shapeOf } from '../judge/failed-calls.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Call } from '../rig/conversation.ts';
import type { Message } from '../rig/messages.ts';
import { failBriefly, proposeBetween } from './between.ts';
import type { Scenario, Scene } from './plugin.ts';
import { isWork } from './profile.ts';
import { noteAtBroker } from './steps.ts';

/** The kind of the failure follows it in the variant's name. */
const OWN = 'own-';

export const OWN_CALL_VARIANTS = {
  'own-lasting-error': 'The call for such a record fails for a moment.',
  'own-server-error': 'The call for such a record gets an error.',
  'own-dependency-error': 'The call for such a record fails once.',
};

export interface OwnCall {
  readonly kind: string;
  readonly failure: string;
  readonly id: string;
}

export const OWN_CALL = sentence('own-call', {
  en: ({ kind, id }: OwnCall) => {
    const what = { duplicate: 'had taken effect, and came again', tombstone: 'was a tombstone' }[kind];
    return [`${id} ${what ?? 'was text that cannot be parsed'}.`, kind];
  },
  zh: ({ kind, id }) => {
    if (kind === 'duplicate') return [t`${id}已经生效，随后又来了一条重复消息。`, '重复消息'];
    return kind === 'tombstone' ? [t`${id}是墓碑消息。`, '墓碑消息'] : [t`${id}是无法解析的文本。`, '坏消息'];
  },
});

export function failsOwnCall({ variant = '' }: Scenario): boolean {
  return Object.hasOwn(OWN_CALL_VARIANTS, variant);
}

/** Call it when the service has finished with the unusual record alone. One that got no call has none to fail. */
export function proposeFailures(scene: Scene, unusual: Message | undefined): void {
  const between = proposeBetween(scene);
  if (between === undefined || unusual === undefined) return;
  const calls = scene.rig.conversation.history
    .filter(isCall)
    .filter((call) => !isAnonymous(call) && call.ids.includes(unusual.id))
    .filter(({ type }) => type === 'request' || (unusual.isPoison && between.variant === 'lasting-error'));
  // The original of a copy accounts for one call of each kind.
  const steps = new Set(calls.map((call) => (call.type === 'request' ? shapeOf(call.label) : call.to)));
  if (calls.length > (unusual.isPoison ? 0 : steps.size)) scene.propose({ ...between, variant: OWN + between.variant });
}

export async function failOwnCall(scene: Scene, createUnusual: () => Message): Promise<void> {
  const { feed, fault } = scene;
  const failure = fault.variant!.slice(OWN.length);
  const valid = (): Message[] => [feed.createIn(0), feed.createIn(0)];
  const [before, target, after] = [valid(), createUnusual(), valid()];
  noteAtBroker(scene, fault.kind, OWN_CALL({ kind: fault.kind, failure, id: target.id }));
  // What the service does about the failure, such as releasing a claim, succeeds.
  const isAttempt = (call: Call, first = call): boolean =>
    isWork(call) &&
    call.points.get(target)?.includes('+') === false &&
    (!isToBroker(call) || (failure === 'lasting-error' && call.acks !== 0)) &&
    call.channel === first.channel &&
    (call.shape ?? call.label) === (first.shape ?? first.label);
  await failBriefly(scene, [...before, target, ...after], { target, failure, isAttempt });
}
