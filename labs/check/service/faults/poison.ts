/** Records that the service cannot process. It may skip or dead-letter them, but must process those around them. */

import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Message } from '../rig/messages.ts';
import { BETWEEN, BETWEEN_VARIANTS, failBetween } from './between.ts';
import { NO_INPUT } from './obstacles.ts';
import { failOwnCall, failsOwnCall, OWN_CALL, OWN_CALL_VARIANTS, proposeFailures } from './own-call.ts';
import type { FaultDefinition, Scene } from './plugin.ts';
import { noteAtBroker } from './steps.ts';

const RECORD = 'record';

type ValueFor = (id: string) => Buffer | null;

function createBad({ feed }: Scene, valueFor: ValueFor): Message {
  const bad = feed.createIn(0);
  const record = bad.records.find(({ step }) => !step.isSetup)!;
  bad.isPoison = true;
  bad.records = [{ ...record, value: valueFor(bad.id) }];
  return bad;
}

async function giveAround(scene: Scene, said: typeof POISON, valueFor: ValueFor): Promise<void> {
  const { rig, feed, fault } = scene;
  if (failsOwnCall(fault)) return failOwnCall(scene, () => createBad(scene, valueFor));
  if (fault.variant !== undefined) return failBetween(scene, () => [createBad(scene, valueFor)]);
  const messages = [feed.createIn(0), createBad(scene, valueFor), feed.createIn(0)];
  const bad = messages[1]!;
  // A story about a queue follows the bad message itself.
  const fact = { before: messages[2]!.id, ...(rig.supports('acknowledgements') && { id: bad.id }) };
  noteAtBroker(scene, said.type, said(fact));
  scene.give(messages);
}

function proposeVariants(scene: Scene): void {
  const bad = scene.batch.find(({ isPoison }) => isPoison);
  proposeFailures(scene, bad);
}

const POISON = sentence('poison', {
  en: ({ before, id }: { before: string; id?: string }, c) => [
    `The ${c.hasQueues ? 'message' : 'record'} ${id ?? `before ${before}`} was text that cannot be parsed.`,
    'poison',
  ],
  zh: ({ before, id }) => [
    id === undefined ? t`${before}的前一条消息是无法解析的文本。` : t`消息${id}是无法解析的文本。`,
    '坏消息',
  ],
});

export const poison: FaultDefinition = {
  description: 'A message that cannot be parsed.',
  details: 'Stopping there is a warning. Losing a valid message next to it fails the check.',
  title: 'a malformed message',
  titleZh: '坏消息',
  sentences: [POISON, BETWEEN, OWN_CALL],
  variantDescriptions: { ...BETWEEN_VARIANTS, ...OWN_CALL_VARIANTS },
  phase: 'last',
  cost: 6.1,
  whyNoPoint: NO_INPUT,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: RECORD }] : []),
  smallerSizes: () => [],

  load: (scene) => giveAround(scene, POISON, (id) => Buffer.from(`not a message: ${id} {`)),

  finish(scene) {
    if (scene.fault.variant !== undefined) return;
    proposeVariants(scene);
    const { named, selected } = scene.rig.settings.faults;
    // A service that one bad record blocks needs no second.
    if (named.length > 0 ? !named.includes('tombstone') : selected.includes('tombstone'))
      scene.propose({ ...scene.fault, kind: 'tombstone' });
  },
};

const TOMBSTONE = sentence('tombstone', {
  en: ({ before }: { before: string }) => [
    `The record before ${before} was a tombstone, which has no value.`,
    'tombstone',
  ],
  zh: ({ before }) => [t`${before}的前一条是墓碑消息（tombstone），没有 value。`, '墓碑消息'],
});

export const tombstone: FaultDefinition = {
  ...poison,
  needs: ['tombstones'],
  description: 'A tombstone, which is a record without a value.',
  title: 'a record without a value',
  titleZh: '墓碑消息',
  sentences: [TOMBSTONE],
  cost: { runsWith: 'poison' },
  whyNoPoint: 'It is tried after the service has passed poison, or with --faults tombstone.',
  points: (points) => (points.search.rig.settings.faults.named.includes('tombstone') ? poison.points(points) : []),
  load: (scene) => giveAround(scene, TOMBSTONE, () => null),
  finish: proposeVariants,
};
