import type { FaultPlugin } from './plugin.ts';

export const aborted: FaultPlugin = {
  description: 'A record of a transaction that its producer aborts.',
  phase: 'last',
  smallerSizes: () => [],

  points({ isFirst, search: { rig, feed } }) {
    const isRelevant = rig.conversation.traits.readsUncommitted || rig.settings.faults.named.includes('aborted');
    return isFirst && feed.source.isLog && isRelevant ? [{ point: 'record' }] : [];
  },

  /** Many clients read uncommitted records by default, which is harmless unless the topic has transactions. */
  whyLeftOut({ rig: { settings, conversation } }) {
    if (settings.faults.named.includes('aborted') || conversation.traits.apis.has('EndTxn')) return null;
    return 'The service reads uncommitted records. If its topic is written in transactions, add --faults aborted.';
  },

  async load(scene) {
    const { rig, feed } = scene;
    const [message, after] = [feed.createIn(0), feed.createIn(0)];
    Object.assign(message, { isPoison: true, isAborted: true });
    rig.conversation.noteFault('Kafka', 'aborted', `${message.id} was written in a transaction that was aborted.`);
    scene.give([message]);
    // A commit can reach the end of the partition only if a record follows the abort marker.
    scene.give([after]);
  },
};
