/**
 * The steps of a remedy, with the commands for Kafka's scripts. mqlab never runs them.
 *
 * Invariant: a command sets a retention only if the current one was read from the cluster. A value that was computed
 * from an assumption could be lower than the real one, and would then delete records.
 */
import type { Remedy } from '@mqlab/bench/capacity/drain/advice.ts';
import type { Retention } from '@mqlab/bench/capacity/drain/backlog.ts';
import { largest } from '@mqlab/bench/capacity/drain/lists.ts';
import type { LongerRetention } from '@mqlab/bench/capacity/drain/retention.ts';
import { shellWord } from '@mqlab/bench/cleanup/shell-word.ts';
import type { ClientFlags } from '@mqlab/core/cli/kit/client-options.ts';
import type { Forecast } from '../forecast.ts';
import { sentences } from './facts.ts';
import { raiseText, relapseText } from './summary.ts';
import type { Words } from './words.en.ts';

export interface Step {
  readonly text: string;
  readonly commands: readonly string[];
}

/** Everything that the output is made from. */
export interface View {
  readonly forecast: Forecast;
  readonly words: Words;
  readonly connection: ClientFlags;
}

const step = (text: string, ...commands: string[]): Step => ({ text, commands });

function script({ connection }: View, name: string, ...args: readonly (string | number)[]): string {
  const { bootstrapServer, commandConfig } = connection;
  const server = ['--bootstrap-server', bootstrapServer?.replace(/[^,]*@/g, '') ?? 'HOST:PORT'];
  const config = commandConfig === undefined ? [] : ['--command-config', commandConfig];
  return [`kafka-${name}.sh`, ...server, ...config, ...args].map((word) => shellWord(String(word))).join(' ');
}

const groupOf = ({ forecast }: View): string => forecast.sampled?.group ?? 'GROUP';
const describe = (view: View, group: string): string => script(view, 'consumer-groups', '--describe', '--group', group);

function retentionCommand(view: View, longer: LongerRetention, to: Retention): string {
  const { name, retention } = longer.topic;
  const entity = ['--entity-type', 'topics', '--entity-name', name];
  if (!view.forecast.sampled?.knownRetention.has(name))
    return script(view, 'configs', '--describe', '--all', ...entity);
  const settings = [
    ...(longer.seconds > retention.seconds ? [`retention.ms=${Math.round(to.seconds * 1000)}`] : []),
    ...(longer.bytes > retention.bytes ? [`retention.bytes=${to.bytes}`] : []),
  ];
  return script(view, 'configs', '--alter', ...entity, '--add-config', settings.join());
}

/** The steps of the forecast's plan, between raising the retention and restoring it. */
export function planSteps(view: View): Step[] {
  const { forecast, words } = view;
  const { retention, plan, sampled } = forecast;
  const own = plan === null ? [] : remedySteps(view, plan);
  if (retention.length === 0) return own;
  const known = retention.filter(({ topic }) => sampled?.knownRetention.has(topic.name));
  const text = sentences(
    words,
    raiseText(forecast, words),
    known.length < retention.length && words.steps.checkRetention,
  );
  return [
    step(text, ...retention.map((each) => retentionCommand(view, each, each))),
    ...own,
    step(words.steps.restoreRetention, ...known.map((each) => retentionCommand(view, each, each.topic.retention))),
  ];
}

export function remedySteps(view: View, remedy: Remedy): Step[] {
  const { steps } = view.words;
  const { goal, status } = view.forecast;
  const watch = step(steps.watch, describe(view, groupOf(view)));
  const before = [
    step(steps.idempotent),
    ...(remedy.callsPerSecond >= goal.downstreamRate ? [step(steps.throttle(goal.downstreamRate))] : []),
  ];
  const after =
    status === 'no-members' ? [watch] : [watch, step(status === 'draining' ? steps.scaleBack : steps.keepScaled)];
  switch (remedy.name) {
    case 'wait':
      return [watch];
    case 'consumers':
      return [...before, step(steps.startConsumers(remedy.size)), ...after];
    case 'queues':
      return [
        ...before,
        step(
          steps.queues(remedy.size),
          `int queue = (int) ((Utils.toPositive(Utils.murmur2(key)) * ${remedy.size}L) >> 31);`,
        ),
        step(steps.watermark),
        step(steps.backpressure),
        ...(status === 'no-members' ? [step(steps.startConsumers(remedy.consumers.length))] : []),
        ...after,
      ];
    case 'fan-out':
    case 'round-robin':
      return [...before, ...fanOutSteps(view, remedy)];
    case 'skip':
      return [...before, ...skipSteps(view)];
  }
}

function fanOutSteps(view: View, { name, size, readers }: Remedy): Step[] {
  const { words, forecast } = view;
  const { steps } = words;
  const { partitions } = forecast.backlog;
  const group = groupOf(view);
  const [topic, workers] = [`${partitions[0]!.topic.name}-drain${suffixOf(view)}`, `${group}-drain${suffixOf(view)}`];
  const shape = ['--partitions', size, '--replication-factor', largest(partitions, (each) => each.topic.replicas)];
  // Forwarded records may keep their old timestamps.
  const configs = ['cleanup.policy=delete', 'retention.ms=-1', 'retention.bytes=-1'].flatMap((each) => [
    '--config',
    each,
  ]);
  return [
    step(steps.createTopic, script(view, 'topics', '--create', '--topic', topic, ...shape, ...configs)),
    step(steps.startWorkers(size, workers)),
    step(steps.stopConsumers, `${describe(view, group)} --state`),
    step(
      sentences(
        words,
        steps.startDispatchers(readers.length, group),
        name === 'fan-out' ? steps.byKey : steps.roundRobin,
        steps.origin,
      ),
    ),
    step(steps.watch, describe(view, group), describe(view, workers)),
    step(steps.stopDispatchers),
    step(sentences(words, steps.restart, relapseText(forecast, words))),
    // Here the topic is a regular expression.
    step(steps.deleteTopic, script(view, 'topics', '--delete', '--topic', topic.replaceAll('.', '\\.'))),
  ];
}

/** The time of the sample makes new names differ from those of an earlier incident. */
function suffixOf({ forecast: { sampled } }: View): string {
  return sampled === null ? '' : `-${new Date(sampled.endedAtMs).toISOString().slice(0, 16).replace(/\D/g, '')}`;
}

function skipSteps(view: View): Step[] {
  const { steps } = view.words;
  const group = groupOf(view);
  const [replay, file] = [`${group}-replay${suffixOf(view)}`, `skipped-offsets${suffixOf(view)}.csv`];
  const reset = (of: string, ...args: string[]): string =>
    script(view, 'consumer-groups', '--reset-offsets', '--group', of, ...args);
  return [
    step(steps.stopConsumers, `${describe(view, group)} --state`),
    step(
      steps.saveOffsets,
      // A second run after the skip must not replace the saved offsets.
      `(set -C; ${reset(group, '--all-topics', '--to-current', '--dry-run', '--export')} > ${file}) &&`,
      reset(replay, '--from-file', file, '--execute'),
      describe(view, replay),
    ),
    step(steps.skipToEnd, reset(group, '--all-topics', '--to-latest', '--execute')),
    step(steps.replay(replay)),
  ];
}
