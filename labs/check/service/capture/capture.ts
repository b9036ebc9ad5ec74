/** `--init --capture`: learns the message of a check from its producer. README.md has the steps. */
import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { titleOf } from '../broker-terms.ts';
import { frameworkNamed, transportOf } from '../frameworks/list.ts';
import type { ServiceCheck } from '../options.ts';
import { dataLines, existingDataOf } from '../report/existing-data.ts';
import { CheckSetupError } from '../result.ts';
import { usesPort } from '../rig/environment.ts';
import { Messages } from '../rig/messages.ts';
import { Rig } from '../rig/rig.ts';
import type { Settings } from '../rig/setup.ts';
import { snapshotOf } from '../run/snapshots.ts';
import { type Discovery, discover, merged, partitionsOf } from '../setup/discover.ts';
import { optionsOfJob } from '../setup/jobs.ts';
import { settingsOf } from '../setup/settings.ts';
import { type Draft, draftOf } from './draft.ts';
import { CaptureError, Producer } from './producer.ts';
import { type Candidate, type Template, templateOf } from './template.ts';
import { Traces } from './traces.ts';
import { type Trial, tryCopies } from './trial.ts';
import { trimmed, unwrapped } from './unwrap.ts';

export interface Capture extends Discovery {
  /** What the user should decide, one sentence each. */
  readonly edits: readonly string[];
  /** Why a check with this message would not work yet. */
  readonly problem: string | undefined;
}

interface Learned extends Pick<Template, 'candidates'>, Pick<Discovery, 'found' | 'startsAtEnd'> {
  readonly options: ServiceCheck;
  /** The tables that got the ids of the producer's messages. */
  readonly written: readonly string[];
}

const CANDIDATES_SHOWN = 6;

/** The options with a message that stands in until the real one is known. A worker is not started without a task. */
export function withAnyMessage(options: ServiceCheck): ServiceCheck {
  const plain = { ...options, message: '["{id}"]' };
  const { framework, brokerDefinition } = settingsOf(optionsOfJob(plain, 1), false);
  const isWorker = typeof transportOf(frameworkNamed(framework), brokerDefinition.name)?.task === 'object';
  return isWorker ? { ...plain, task: 'mqlab-capture' } : plain;
}

/** @throws CheckSetupError */
export async function capture(command: string, given: ServiceCheck): Promise<Capture> {
  const report = (text: string): void => given.onProgress?.({ tried: 0, total: 0, text });
  const discovery = await discover(withAnyMessage(given), true, false);
  const { readerEnv, unnamed, configured, changes, services, cwd, port } = discovery.settings;
  const lacksPort = usesPort({ command }) && !services.some(usesPort);
  const known = {
    ...discovery.added,
    ...(port && { port }),
    ...(lacksPort && { env: { ...discovery.added.env, PORT: '{port}' } }),
  };
  const settingsWith = (options: ServiceCheck): Settings => ({
    ...settingsOf(optionsOfJob(options, 1), false),
    ...{ readerEnv, unnamed, configured, changes },
  });

  report('starting the service, and running the --capture command twice');
  const first = settingsWith(withAnyMessage(merged(given, known)));
  const producer = { name: '', title: '--capture', command, cwd, env: {} };
  const ids = await Messages.open({ ...first, send: command });
  const [learned] = await withRig({ ...first, producer, steps: [] }, (rig) => learn(rig, () => ids.next(0).id)).catch(
    (error: unknown) => {
      if (error instanceof CheckSetupError) error.message += discovery.found.map((text) => `\nFound: ${text}`).join('');
      throw error;
    },
  );
  const added = { ...learned.options, ...known };
  const settings = settingsWith(merged(given, added));

  report('giving the service copies of the message');
  const [trial, rig] = await withRig({ ...settings, isCaptured: true }, (each) => tryCopies(each, learned.written));
  const problem = problemOf(trial, command, settings.service);
  const works = problem === undefined ? [`A copy of the message works, and changes ${trial.effects.join(', ')}.`] : [];
  return {
    ...{ settings, added, problem, jobs: [settings], startsAtEnd: learned.startsAtEnd },
    found: [...discovery.found, ...learned.found, ...works, ...dataLines(existingDataOf([rig]))],
    edits: learned.candidates.length > 1 ? [choiceText(learned.candidates)] : [],
  };
}

async function withRig<T>(settings: Settings, work: (rig: Rig) => Promise<T>): Promise<[T, Rig]> {
  const rig = await Rig.open(settings);
  return [await work(rig).finally(() => rig.close()), rig];
}

async function learn(rig: Rig, nextId: () => string): Promise<Learned> {
  const { settings, conversation } = rig;
  const producer = new Producer(rig);
  await producer.startService();
  const traces = new Traces(rig, await snapshotOf(rig, true));
  const givenId = nextId();
  const first = await producer.run(givenId, traces);
  const second = await producer.run(nextId(), traces, first);

  const { destination, publication, others } = first;
  const notes = [...publication.notes];
  const decode = settings.schema === undefined ? undefined : conversation.decode;
  const drafts = [first, second].map((each) => draftOf(each.publication, notes, decode));
  const templateFor = ([a, b]: readonly (Draft | undefined)[]): Template | undefined =>
    a &&
    b &&
    templateOf(a, b, {
      subject: a.task ?? destination,
      givenId,
      effectsWith: traces.effectsWith,
      existed: traces.existed,
    });
  const template =
    templateFor(drafts.map((each) => unwrapped(each, conversation.broker))) ??
    templateFor(drafts.map((each) => trimmed(each, rig.framework, conversation.broker)));
  if (template === undefined)
    throw new CaptureError(
      `--capture: both runs published the same message, and no value in it looks like an id. Put {id} into the command, where the message gets it. The message was:\n  | ${rig.mask(drafts[0]!.message).slice(0, 500)}`,
    );
  const {
    options: { headers, ...options },
    candidates,
    replaced,
  } = template;
  const hasOneKey = options.key !== undefined && !/\{(id|n|uuid\d*)\}/.test(options.key);
  if (hasOneKey)
    notes.push('The key is the same for every copy, so the check uses one partition, as the producer would.');
  if (others > 0)
    notes.push(
      `The command published ${others + 1} messages, and this is the first. For several steps of one entity, write a "sequence".`,
    );
  // Only `--task` ignores these by itself.
  const state = options.task === undefined ? frameworkNamed(rig.framework)?.state : undefined;
  const { traits } = conversation;
  return {
    options: {
      ...publication.routes.get(destination),
      ...(rig.supports('partitions') && (hasOneKey ? { partitions: 1 } : await partitionsOf(rig, destination))),
      ...options,
      ...(Object.keys(headers).length > 0 && { headers }),
      ...(state && { ignore: state }),
    },
    candidates,
    found: [
      `The producer's ${options.task ? `task ${options.task}` : 'message'} in the ${titleOf(destination)}. ${idText(candidates[0])}`,
      ...new Set(notes),
    ],
    startsAtEnd: traits.startsAtEnd && !traits.startsAtBeginning,
    written: replaced.flatMap((value) => traces.tablesWith(value)),
  };
}

function idText({ name, varies, effects }: Candidate): string {
  const reached = effects.length === 0 ? 'mqlab found it in no effect' : `it reached ${effects.join(', ')}`;
  return varies
    ? `Its id is ${name}: it differed between the two runs, ${effects.length === 0 ? 'but' : 'and'} ${reached}.`
    : `Its id is probably ${name}. It was the same in both runs, and ${reached}.`;
}

function choiceText(candidates: readonly Candidate[]): string {
  const listed = candidates
    .slice(0, CANDIDATES_SHOWN)
    .map(({ name, effects }) => (effects.length === 0 ? name : `${name} (in ${effects.join(', ')})`));
  return `The id has several candidates: ${listed.join(', ')}. mqlab follows the first. To follow another, move {id} there.`;
}

function problemOf({ needed, error }: Trial, command: string, service: string): string | undefined {
  if (needed.length === 0) return error && `The message was saved, but it does not work yet.\n${error}`;
  const send = /\{(id|uuid)\}/.test(command)
    ? shellQuoted(command)
    : 'COMMAND, with {id} in a field that the message gets';
  return [
    `The message was saved, but ${service} also needs the row that the producer wrote for it in ${needed.join(' or ')}. A copy with a new id has none. Do one of these:`,
    '  - In mqlab.yaml, add a "setup" command that inserts such a row for {id}, as the producer does.',
    `  - Run the producer for each message. Delete mqlab.yaml, and in place of --capture use --send ${send}.`,
    ...(error === undefined ? [] : [error]),
  ].join('\n');
}
