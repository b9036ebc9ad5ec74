/** Collects what `../judge/cause.ts` needs to know about a sighting. */
import { SECOND_FAULTS } from '../faults/pair.ts';
import { isWork, type Search } from '../faults/profile.ts';
import type { Case } from '../judge/cause.ts';
import { channelOf } from './fault.ts';
import type { Sighting } from './judge.ts';
import type { Run } from './run.ts';

export function caseOf(
  { rig, feed, profile }: Search,
  { fault }: Pick<Run, 'fault'>,
  { finding, id, history, isLasting }: Sighting,
): Case {
  const { traits } = rig.conversation;
  const work = profile.points.filter(isWork);
  const produces = work.filter(({ channel }) => channel === 'Produce');
  const hasDatabase = work.some(({ protocol }) => !['kafka', 'http', 'http2'].includes(protocol));
  return {
    finding,
    id,
    history,
    isLasting,
    fault: {
      kinds: fault.kind === 'pair' ? ['outage', SECOND_FAULTS[fault.variant!]![0]] : [fault.kind],
      isAtProduce: channelOf(fault.point) === 'Produce',
    },
    habits: {
      isProducer: !feed.source.isLog,
      commitsOnTimer: !profile.commitsPromptly,
      commitsOffsetsInTransaction: traits.apis.has('TxnOffsetCommit'),
      commitsOneShort: rig.conversation.offsets.isOneShort,
      hasDatabase,
      hasHiddenStore: rig.settings.sqlite.length > 0,
      hasRelay:
        hasDatabase &&
        produces.length > 0 &&
        rig.routine.isDeferred &&
        (rig.routine.isTwoPhase || traits.polledDependencies.size > 0),
      isVisible: work.some(({ point }) => !point.includes('#0+')),
      isSequence: rig.settings.sequence !== undefined,
      producer: traits.producer,
      outputTopics: new Set(produces.flatMap(({ label }) => label.split(', '))),
      readTopics: traits.fetchedTopics,
    },
  };
}
