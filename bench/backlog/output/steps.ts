/** Puts the actions of a remedy into words. */

import type { ClientFlags } from '@mqlab/core/cli/kit/client-options.ts';
import { type Forecast, isRabbitMq } from '../forecast.ts';
import { longerRetention, type Remedy } from '../model/advice.ts';
import { nameOf } from '../model/backlog.ts';
import type { Action, Routing, Start } from '../remedy/actions.ts';
import { procedureOf } from '../remedy/procedure.ts';
import { compactionDuring, isEmpty, isKafka } from '../remedy/safeguards.ts';
import { kafkaCommands, pairsOf } from './commands.ts';
import { sentences } from './facts.ts';
import { delayText, raiseText } from './loss.ts';
import { relapseText } from './summary.ts';
import type { Words } from './words.en.ts';

export interface Step {
  readonly text: string;
  /** Shell commands, lines of code or client settings. */
  readonly commands: readonly string[];
}

/** Everything that the output is made from. */
export interface View {
  readonly forecast: Forecast;
  readonly words: Words;
  readonly connection: ClientFlags;
}

const step = (text: string, ...commands: string[]): Step => ({ text, commands });

export const planSteps = (view: View): Step[] => remedySteps(view, view.forecast.plan);

export function remedySteps(view: View, remedy: Remedy | null): Step[] {
  if (!isKafka(view.forecast) || isRabbitMq(view.forecast)) return [step(view.words.history.noSteps)];
  return procedureOf(view.forecast, remedy).actions.flatMap((action) =>
    action.kind === 'start'
      ? startSteps(view, action, remedy)
      : step(textOf(view, action, remedy), ...kafkaCommands(action, view.connection)),
  );
}

function textOf({ forecast, words }: View, action: Exclude<Action, Start>, remedy: Remedy | null): string {
  const { steps } = words;
  switch (action.kind) {
    case 'raise-retention':
      return sentences(
        words,
        raiseText(forecast, longerRetention(forecast.backlog, forecast.loss, remedy), words),
        action.changes.some(isEmpty) && steps.checkRetention,
      );
    case 'delay-compaction':
      return sentences(
        words,
        delayText(compactionDuring(forecast, remedy), words),
        steps.logGrows,
        action.changes.some(({ to }) => 'max.compaction.lag.ms' in to) && steps.compactionDeadline,
      );
    case 'watch':
      return sentences(words, steps.plain.watch, remedy !== null && remedy.name !== 'wait' && steps.ifNoFaster);
    case 'limit-rate':
      return steps.throttle(action.callsPerSecond);
    case 'save-offsets':
      return action.copyTo === null ? steps.saveOffsets : steps.copyOffsets;
    case 'stop':
      return sentences(
        words,
        steps.stop[action.role],
        action.role === 'workers' && relapseText(forecast, words),
        ['wait', 'consumers', 'queues'].includes(remedy?.name ?? 'wait') && steps.notRolling,
      );
    default:
      return steps.plain[action.kind];
  }
}

/** The Java code that chooses a queue or a partition, as the forecast does. */
function routingCode({ keyed, keyless }: Routing, name: string, count: string, ofHash: string): string[] {
  const inTurn = `Math.floorMod(turn++, ${count})`;
  if (keyed === 'in-turn') return [`int ${name} = ${inTurn};`];
  return [
    'byte[] key = record.key() != null ? record.key() : (record.topic() + "-" + record.partition()).getBytes();',
    `int ${name} = ${keyless === 'in-turn' ? `record.key() == null ? ${inTurn} : ` : ''}${ofHash};`,
  ];
}

/** The code comes first, and then the deployment with its settings. */
function startSteps({ forecast, words }: View, start: Start, remedy: Remedy | null): Step[] {
  const { role, group, topics, count, settings, commit, queues, forwards, deduplicates } = start;
  const { steps } = words;
  const { partitions } = forecast.backlog;
  const hash = 'Utils.toPositive(Utils.murmur2(key))';
  const routed = (text: string, { keyed, keyless }: Routing, byKey: string): string =>
    sentences(words, text, keyed === 'by-key' ? byKey : steps.inTurn, keyless === 'by-partition' && steps.byPartition);
  const code: Step[] = [];
  if (queues !== undefined)
    code.push(
      step(
        routed(steps.queues(queues.count, queues.capacity), queues.routing, steps.queueByKey),
        ...routingCode(queues.routing, 'queue', String(queues.count), `(int) ((${hash} * ${queues.count}L) >> 31)`),
      ),
      step(sentences(words, commit === 'watermark' && steps.watermark, steps.backpressure)),
    );
  if (forwards !== undefined)
    code.push(
      step(
        routed(steps.dispatcher(forwards.topic), forwards.routing, steps.partitionByKey),
        ...routingCode(forwards.routing, 'partition', String(remedy!.size), `${hash} % ${remedy!.size}`),
      ),
    );
  // After a fan-out or a skip, every partition of the group has a commit.
  const isFirst =
    role === 'consumers' ? !['fan-out', 'round-robin', 'skip'].includes(remedy?.name ?? '') : role !== 'workers';
  const leftOut = forecast.notes.find(({ kind }) => kind === 'no-lag')?.names ?? [];
  const uncommitted = isFirst
    ? [...partitions.filter(({ committed }) => committed === 'none').map(nameOf), ...leftOut]
    : [];
  const text = sentences(
    words,
    steps.start[role](count, group, words.list(topics)),
    deduplicates === true && steps.deduplicate,
    role === 'workers' && partitions.some(({ topic }) => topic !== partitions[0]!.topic) && steps.severalTopics,
    remedy?.name === 'consumers' && steps.noPartitions,
    uncommitted.length > 0 && steps.uncommitted(words.list(uncommitted)),
    'max.poll.records' in settings && steps.smallPolls,
    steps.settings,
  );
  return [...code, step(text, ...pairsOf(settings))];
}
