import { isToBroker } from '../broker-terms.ts';
import { sentence } from '../phrases/sentence.ts';
import { awaitEffects } from '../rig/readings.ts';
import { LATENCY_MS } from '../timing.ts';
import { BETWEEN_VARIANTS, failBetween } from './between.ts';
import { quietlySlow } from './conditions/calls.ts';
import { type Condition, under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { NO_INPUT } from './obstacles.ts';
import { failOwnCall, failsOwnCall, OWN_CALL_VARIANTS, proposeFailures } from './own-call.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import { quietMsOf } from './profile.ts';
import { awaitBatch } from './steps.ts';

const COPIES = 3;

const COPIES_FACT = sentence('copies', {
  en: (_, c) => [`The ${c.hasQueues ? 'publisher' : 'producer'} sent its last messages again.`, 'copies'],
  zh: () => ['生产者把最后几条消息又发了一遍。', '重复发送'],
});

export const duplicate: FaultDefinition = {
  description: 'The same message is in the broker twice, as after a retry of its sender.',
  details: 'Left out for `at-most-once` and for offsets in transactions, unless named.',
  title: "a producer's duplicate",
  titleZh: '重复消息',
  sentences: [COPIES_FACT],
  variantDescriptions: { ...BETWEEN_VARIANTS, ...OWN_CALL_VARIANTS },
  phase: 'no restart',
  cost: 1.9,
  picks: { rank: 10, count: 2 },
  whyNoPoint: NO_INPUT,
  points: ({ isFirst, search }) =>
    isFirst && search.feed.source.isLog ? [{ point: 'adjacent' }, { point: 'later' }] : [],
  smallerSizes: ({ point, variant }) => (variant !== undefined ? [] : point === 'later' ? [2, 3] : [1, 2, 3]),

  whyLeftOut({ rig: { settings, conversation } }) {
    const isAtMostOnce = settings.expect === 'at-most-once';
    const isPerCopy = isAtMostOnce || conversation.traits.apis.has('TxnOffsetCommit');
    if (!isPerCopy || settings.faults.named.includes('duplicate')) return null;
    return `${isAtMostOnce ? 'at-most-once' : 'A transaction'} applies to each copy in the broker, not to each id. Try it with --faults duplicate.`;
  },

  async load(scene) {
    const { rig, feed, fault, size, profile } = scene;
    if (fault.variant !== undefined) return failWithCopies(scene);
    const batch = feed.create(size);
    const first = batch[0]!;
    const { records } = first;
    const steps = records.filter(({ step }) => !step.isSetup);
    // Two copies of a message get time to race in a concurrent handler.
    const delay = quietlySlow((call) => !isToBroker(call), LATENCY_MS);
    await under(stageOf(scene), delay, async () => {
      if (fault.point === 'adjacent') {
        first.records = records.flatMap((record) => (steps.includes(record) ? [record, record] : record));
        scene.give(batch);
      } else {
        scene.give(batch);
        // In a sequence, the older steps come again after the last one.
        feed.later(async () => {
          first.records = steps.length > 1 ? steps.slice(0, -1) : steps;
          if (rig.conversation.consumption.inputs.size > 1) await awaitEffects(rig, batch, profile.lossGraceMs);
        });
        scene.give([first]);
      }
      await rig.until(() => !feed.isBusy, profile.stuckMs);
      await rig.until(() => rig.now() - rig.conversation.activeAtMs > 3 * LATENCY_MS, profile.lossGraceMs);
    });
  },

  finish(scene) {
    if (scene.fault.point === 'later' && scene.rig.settings.steps.length === 1) proposeFailures(scene, scene.batch[0]);
  },

  step: {
    code: 9,
    family: 'broker',
    quick: [0.1, 0.1],
    applies: ({ isFirst, search }) => isFirst && search.feed.source.isLog && search.rig.settings.steps.length === 1,
    start: copies,
  },
};

/** Two copies of a finished message reach both kinds of filter: for ids that are stored, and for those of one batch. */
async function failWithCopies(scene: Scene): Promise<void> {
  const original = scene.feed.createIn(0);
  scene.give([original]);
  await awaitBatch(scene, scene.profile.lossGraceMs);
  if (!failsOwnCall(scene.fault))
    return failBetween(scene, (side) => (side === 'before' ? [original, original] : [original]));
  // The last calls for the original can follow its effects.
  const { rig, profile } = scene;
  await rig.until(() => rig.now() - original.seenAtMs > quietMsOf(profile), profile.lossGraceMs);
  await failOwnCall(scene, () => original);
}

/** With `--ordered`, a copy of a dead letter could rightly take effect after later messages, so none is copied. */
function copies(scene: Scene): Condition {
  const { rig, feed, batch } = scene;
  return (stage) => {
    const messages = batch.filter(
      (each) => !rig.settings.ordered || (feed.source.isDeclaredDone(each) && !each.hasFailedCall),
    );
    scene.give(messages.slice(-COPIES));
    if (messages.length > 0) stage.note(rig.conversation.broker, 'copies', COPIES_FACT({}));
    return () => {};
  };
}
