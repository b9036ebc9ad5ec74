/** `--init --capture`: learns the message of a check from its producer. README.md has the steps. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { frameworkNamed, transportOf } from '../frameworks/list.ts';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { usesPort } from '../rig/environment.ts';
import type { Footprint } from '../rig/footprint.ts';
import { Messages } from '../rig/messages.ts';
import { Rig } from '../rig/rig.ts';
import type { Settings } from '../rig/setup.ts';
import { snapshotOf } from '../run/snapshots.ts';
import { type Discovery, discover, merged, partitionsOf } from '../setup/discover.ts';
import { optionsOfJob } from '../setup/jobs.ts';
import { settingsOf } from '../setup/settings.ts';
import { learn, type Observed } from './learn.ts';
import { Producer } from './producer.ts';
import { setupStatementOf } from './setup-statement.ts';
import { Traces } from './traces.ts';
import { type Trial, tryCopies } from './trial.ts';

export interface Capture extends Discovery {
  /** What the user should decide, one sentence each. */
  readonly edits: readonly string[];
  /** Why a check with this message would not work yet. */
  readonly problem: string | undefined;
}

/** The options with a message that stands in until the real one is known. A worker is not started without a task. */
export function withAnyMessage(options: ServiceCheck): ServiceCheck {
  const plain = { ...options, message: '["{id}"]' };
  const { framework, brokerDefinition } = settingsOf(optionsOfJob(plain, 1), false);
  const isWorker = typeof transportOf(frameworkNamed(framework), brokerDefinition.name)?.task === 'object';
  return isWorker ? { ...plain, task: 'mqlab-capture' } : plain;
}

/** @throws CheckSetupError */
export async function capture(command: string, given: ServiceCheck, footprint?: Footprint): Promise<Capture> {
  const report = (text: string): void => given.onProgress?.({ tried: 0, total: 0, text });
  const discovery = await discover(withAnyMessage(given), { isComplete: true, needsTopic: false, footprint });
  const { readerEnv, unnamed, configured, services, cwd, port } = discovery.settings;
  const lacksPort = usesPort({ command }) && !services.some(usesPort);
  const known = {
    ...discovery.added,
    ...(port && { port }),
    ...(lacksPort && { env: { ...discovery.added.env, PORT: '{port}' } }),
  };
  const settingsWith = (options: ServiceCheck): Settings => ({
    ...settingsOf(optionsOfJob(options, 1), false),
    ...{ readerEnv, unnamed, configured, footprint },
  });

  report('starting the service, and running the --capture command twice');
  const first = settingsWith(withAnyMessage(merged(given, known)));
  const producer = { name: '', title: '--capture', command, cwd, env: {} };
  const ids = await Messages.open({ ...first, send: command });
  const [observed] = await withRig({ ...first, producer, steps: [] }, (rig) =>
    observe(rig, () => ids.next(0).id),
  ).catch((error: unknown) => {
    if (error instanceof CheckSetupError) error.message += discovery.found.map((text) => `\nFound: ${text}`).join('');
    throw error;
  });
  const guess = learn(observed);
  const settings = settingsWith(merged(given, { ...guess.options, ...known }));

  report('giving the service copies of the message');
  const [trial, rig] = await withRig({ ...settings, isCaptured: true }, (each) => tryCopies(each, guess.written));
  // A `setup` command gets only the id, so that must be the field by which the service looks for the row.
  const { options, found, edits, id } = trial.path === undefined ? guess : learn(observed, trial.path);
  const table = rig.stores?.latest.collections.find(({ name }) => name === trial.needed[0]);
  const problem = problemOf(trial, command, settings.service, table && id && setupStatementOf(table, id));
  const works = problem === undefined ? [`A copy of the message works, and changes ${trial.effects.join(', ')}.`] : [];
  const needs = `Each message needs a row in ${trial.needed.join(' or ')}. Without "setup", a check misses that part of the work.`;
  const { startsAtEnd, startsAtBeginning } = observed.rig.conversation.traits;
  // Only the first rig has seen the secrets of both messages.
  const mask = (text: string): string => observed.rig.conversation.masker.known(text);
  return {
    ...{
      settings,
      problem: problem && mask(problem),
      jobs: [settings],
      startsAtEnd: startsAtEnd && !startsAtBeginning,
    },
    added: { ...options, ...known },
    found: [...discovery.found, ...found, ...works].map(mask),
    edits: (trial.needed.length > 0 ? [...edits, needs] : edits).map(mask),
  };
}

async function withRig<T>(settings: Settings, work: (rig: Rig) => Promise<T>): Promise<[T, Rig]> {
  const rig = await Rig.open(settings);
  const outcome = work(rig).finally(() => rig.close());
  await outcome.catch(() => {});
  // Whatever else went wrong follows from it.
  if (rig.direct.error) throw rig.direct.error;
  return [await outcome, rig];
}

async function observe(rig: Rig, nextId: () => string): Promise<Observed> {
  const producer = new Producer(rig);
  await producer.startService();
  const traces = new Traces(rig, await snapshotOf(rig, true));
  const givenId = nextId();
  const first = await producer.run(givenId, traces);
  const second = await producer.run(nextId(), traces, first);
  const partitions = rig.supports('partitions') ? await partitionsOf(rig, first.destination) : undefined;
  return { rig, first, second, givenId, traces, partitions };
}

function problemOf({ needed, error }: Trial, command: string, service: string, statement?: string): string | undefined {
  if (needed.length === 0) return error && `The message was saved, but it does not work yet.\n${error}`;
  const send = /\{(id|uuid)\}/.test(command)
    ? shellQuoted(command)
    : 'COMMAND, with {id} in a field that the message gets';
  return [
    `The message was saved, but ${service} also needs the row that the producer wrote for it in ${needed.join(' or ')}. A copy with a new id has none. Do one of these:`,
    '  - In mqlab.yaml, add a "setup" command that inserts such a row for {id}, as the producer does.',
    ...(statement
      ? [
          '    This copies the captured row. If the service has changed a column, such as a status, write its earlier value there:',
          `    ${statement}`,
        ]
      : []),
    `  - Run the producer for each message. Delete mqlab.yaml, and in place of --capture use --send ${send}.`,
    // What the service did and printed, without the advice that knows nothing of the producer.
    ...(error?.split('\n').filter((line, at) => at === 0 || /^ {2}\||:$/.test(line)) ?? []),
  ].join('\n');
}
