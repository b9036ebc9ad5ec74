import { COMMIT_APIS } from '../broker-terms.ts';
import type { RequestName } from '../phrases/parts.ts';
import { sentence } from '../phrases/sentence.ts';
import { HEARTBEAT_WAIT_MS } from '../timing.ts';
import { NO_GROUP } from './obstacles.ts';
import type { FaultDefinition, Moment } from './plugin.ts';
import { followRecovery, RECOVERY_VARIANT } from './recovery.ts';
import { hold, requestName } from './steps.ts';

const EVICTED = sentence('evicted', {
  en: ({ request }: { request?: RequestName }, c) => [
    `${c.who} was removed from the group${request ? ` just before ${c.named(request)}` : ''}.`,
    'evicted',
  ],
  zh: ({ request }, c) => [c.timed('被踢出消费者组', request && { type: 'before-arrival', request }), '被踢出组'],
});

export const evict: FaultDefinition = {
  description: 'The member is removed from the group while its commit is in flight.',
  title: 'removal from the consumer group',
  titleZh: '被踢出消费者组',
  sentences: [EVICTED],
  needs: ['groups'],
  variantDescriptions: RECOVERY_VARIANT,
  phase: 'no restart',
  cost: 2,
  picks: { rank: 80, count: 1 },
  whyNoPoint: NO_GROUP,
  points: ({ hasGroup, commits }) => (hasGroup ? commits : []),

  inject(moment) {
    followRecovery(moment, moment.call.instance, mayResetToEnd(moment));
    return (release) => evictAtCommit(moment, release);
  },

  step: {
    code: 14,
    family: 'instance',
    quick: [0.35, 0.1],
    applies: ({ hasGroup }) => hasGroup,
    start: ({ onInstance }) =>
      onInstance((instance, stage) => {
        stage.note(instance, 'evicted', EVICTED({}));
        void instance.evict();
      }),
  },
};

/**
 * Whether a denial of its offsets is worth a run, which often takes a restart. A consumer that resets to the beginning
 * loses nothing by that. One that commits on a timer would make the run wait for it once more.
 */
function mayResetToEnd({ rig, profile, fault, call }: Moment): boolean {
  const { startsAtBeginning, startsAtEnd } = rig.conversation.traits;
  const first = profile.points.find(
    (each) => each.service === call.instance.service && COMMIT_APIS.includes(each.channel),
  );
  return profile.commitsPromptly && fault.point === first?.point && (startsAtEnd || !startsAtBeginning);
}

export async function evictAtCommit(moment: Moment, release: () => void): Promise<void> {
  const { instance } = moment.call;
  moment.rig.conversation.noteFault(instance.name, 'evicted', EVICTED({ request: requestName(moment) }));
  const sinceMs = moment.rig.now();
  await instance.evict();
  release();
  // A client that ignores the commit's error keeps working until its next heartbeat, and would pass the probe.
  await hold(moment, () => instance.rebalanceAtMs > sinceMs, HEARTBEAT_WAIT_MS);
}
