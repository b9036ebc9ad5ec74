import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { STEP_MS } from '../timing.ts';
import { NO_INPUT } from './obstacles.ts';
import type { FaultDefinition } from './plugin.ts';
import { noteAtBroker } from './steps.ts';

const ABORTED = sentence('aborted', {
  en: ({ id }: { id: string }) => [`${id} was written in a transaction that was aborted.`, 'aborted'],
  zh: ({ id }) => [t`${id}是在一个事务里写入的，该事务随后被中止。`, '事务中止'],
});

export const aborted: FaultDefinition = {
  description: 'A record of a transaction that its producer aborts.',
  details:
    'It must have no effect, and the service must continue after it. Its marker comes in a later Fetch response. ' +
    'Tried if named, or if the service uses `read_committed` or transactions.',
  title: "a producer's aborted transaction",
  titleZh: '事务中止',
  sentences: [ABORTED],
  needs: ['transactions'],
  phase: 'last',
  cost: 1,
  smallerSizes: () => [],
  whyNoPoint: NO_INPUT,

  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: 'record' }] : []),

  /** Many clients read uncommitted records by default, which is harmless unless the topic has transactions. */
  whyLeftOut({ rig: { settings, conversation } }) {
    if (settings.faults.named.includes('aborted') || conversation.traits.apis.has('EndTxn')) return null;
    if (!conversation.traits.readsUncommitted)
      return settings.bootstrapServer === undefined
        ? null
        : 'It needs a transaction on your cluster. Add --faults aborted.';
    return 'The service reads uncommitted records. If its topic is written in transactions, add --faults aborted.';
  },

  async load(scene) {
    const { rig, feed } = scene;
    // A large transaction fills whole Fetch responses, which then have neither a valid record nor its marker.
    rig.conversation.hasShortFetches = true;
    await rig.wait(STEP_MS);
    const [message, after] = [feed.createIn(0), feed.createIn(0)];
    Object.assign(message, { isPoison: true, isAborted: true });
    noteAtBroker(scene, 'aborted', ABORTED({ id: message.id }));
    scene.give([message]);
    // A commit can reach the end of the partition only if a record follows the abort marker.
    scene.give([after]);
  },
};
