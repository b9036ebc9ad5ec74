/** Starts the service, runs the producer's command beside it, and returns the message that reaches the service. */
import { stripVTControlCharacters } from 'node:util';
import { isInternal, queueNamed, titleOf } from '../broker-terms.ts';
import { frameworkWith } from '../frameworks/list.ts';
import { CheckSetupError } from '../result.ts';
import { type CommandResult, endingOf } from '../rig/child.ts';
import { usesPort } from '../rig/environment.ts';
import { isListening } from '../rig/launcher.ts';
import type { Publication } from '../rig/publication.ts';
import type { Rig } from '../rig/rig.ts';
import { setupError, startError } from '../run/explain-setup.ts';
import { mayBeStarting } from '../run/signs-of-life.ts';
import { prepareStores, seed, startAdapting } from '../run/start.ts';
import { firstErrorIn, isStackFrame } from '../text/first-error.ts';
import { shortLogLine } from '../text/log-line.ts';
import { CONSUMER_SILENCE_MS, HANDLER_SILENCE_MS, PROBE_INTERVAL_MS, SILENCE_MS_MAX, TIMER_MS } from '../timing.ts';
import { secretsOf } from './published-secrets.ts';
import type { Traces } from './traces.ts';

export interface Captured {
  readonly publication: Publication;
  /** The topic or queue from which the service consumes it. */
  readonly destination: string;
  /** The number of further messages that the command published for the service. */
  readonly others: number;
}

/** A failure of the command, which no other configuration of the service would fix. */
export class CaptureError extends CheckSetupError {}

type Seen = Publication & { readonly isOfCommand: boolean };

const PUBLICATIONS_MAX = 200;
const LINES_SHOWN = 12;
const LINE_CHARACTERS_SHOWN = 300;

export class Producer {
  readonly #rig: Rig;
  /** Since the latest run began. */
  #seen: Seen[] = [];
  /** Where the service publishes without being called, as for a heartbeat. */
  #unprompted = new Set<string>();

  constructor(rig: Rig) {
    this.#rig = rig;
    rig.conversation.onPublished = (publication, isOfCommand = false) => {
      if (this.#seen.length >= PUBLICATIONS_MAX) return;
      this.#seen.push({ ...publication, isOfCommand });
      rig.conversation.masker.add(secretsOf(publication, rig.settings.schema ? rig.conversation.decode : undefined));
    };
  }

  /** @throws CheckSetupError */
  async startService(): Promise<void> {
    const rig = this.#rig;
    const { settings, conversation } = rig;
    const { traits } = conversation;
    const isReset = await prepareStores(rig);
    const isQuietFor = (ms: number): boolean =>
      rig.running.every((each) => rig.now() - Math.max(each.signAtMs, each.joinAtMs ?? 0) > ms);
    const isCalled = usesPort({ command: settings.producer!.command });
    // A service that only produces never subscribes.
    const isProducer = (): boolean => isCalled && traits.members.size === 0 && isQuietFor(CONSUMER_SILENCE_MS);
    await startAdapting(rig, () => this.#consumed.length > 0 || isProducer());
    if (isCalled) await this.#awaitPort();
    await rig.until(
      () => isQuietFor(isCalled && this.#consumed.length === 0 ? CONSUMER_SILENCE_MS : HANDLER_SILENCE_MS),
      TIMER_MS,
    );
    await seed(rig, isReset);
    this.#unprompted = new Set(this.#seen.flatMap(({ routes }) => [...routes.keys()]));
  }

  /**
   * @param earlier What the first run has published.
   * @throws CheckSetupError if the command fails, or if nothing reaches the service.
   */
  async run(id: string, traces: Traces, earlier?: Captured): Promise<Captured> {
    const rig = this.#rig;
    this.#seen = [];
    const result = await rig.commands.runProducer(id);
    rig.requireRunning();
    const subject = `The --capture command${earlier ? ', on its second run,' : ''}`;
    const again = earlier && 'It runs twice. If it needs a new value each time, put {id} or {uuid} into it.';
    if (result.exitCode !== 0) {
      const advice = result.exitCode === null ? `It must publish one message, and exit. ${this.#addressAdvice}` : again;
      throw this.#errorOf(`${subject} ${endingOf(result)}.`, result, advice);
    }
    // The service may publish the message from an outbox.
    const mayRelay =
      (usesPort({ command: rig.settings.producer!.command }) && this.#wanted.length > 0) ||
      rig.settings.hasOwnStuckTimeout;
    await rig.until(() => this.#choose(earlier) !== undefined, mayRelay ? rig.settings.stuckTimeoutMs : TIMER_MS);
    const chosen = this.#choose(earlier);
    if (chosen !== undefined) {
      await traces.awaitWork(() => this.#prompted.filter((each) => each !== chosen.publication && !each.isOfCommand));
      return chosen;
    }
    const elsewhere = [...new Set(this.#prompted.flatMap(({ routes }) => [...routes.keys()]))];
    if (elsewhere.length === 0)
      throw this.#errorOf(
        `${subject} sent no message to mqlab's broker.${this.#elsewhere}`,
        result,
        again ?? this.#addressAdvice,
      );
    const reads = listOf(earlier ? [earlier.destination] : this.#wanted) || 'nothing';
    throw this.#errorOf(
      `${subject} published to ${listOf(elsewhere)}, but ${rig.settings.service} consumes ${reads}.`,
      result,
      this.#prompted.some(({ isOfCommand }) => isOfCommand)
        ? `Use the producer of that ${rig.settings.brokerDefinition.hints.destination}.${rig.supports('routing') ? ' If another program declares the bindings, add --definitions FILE.' : ''}`
        : 'To check the service as a producer, use --send in place of --capture, with {id} in the command.',
    );
  }

  get #prompted(): Seen[] {
    return this.#seen.filter(
      ({ isOfCommand, routes }) =>
        isOfCommand ||
        [...routes.keys()].some(
          (each) => !this.#unprompted.has(each) || (this.#wanted.length === 1 && this.#wanted[0] === each),
        ),
    );
  }

  get #consumed(): string[] {
    const { traits, broker } = this.#rig.conversation;
    const isOfFramework = (name: string): boolean =>
      frameworkWith('control', broker, name.replace(/^queue /, '')) !== undefined;
    return [...traits.fetchedTopics].filter((name) => !isInternal(name) && !isOfFramework(name));
  }

  get #wanted(): string[] {
    const { topic, queue } = this.#rig.settings;
    return topic !== undefined ? [topic] : queue !== undefined ? [queueNamed(queue)] : this.#consumed;
  }

  /** The first message, because later ones may be the service's reaction to it. */
  #choose(earlier: Captured | undefined): Captured | undefined {
    const wanted = earlier ? [earlier.destination] : this.#wanted;
    const destinationOf = ({ routes }: Seen): string | undefined => wanted.find((each) => routes.has(each));
    const matching = this.#prompted.filter(destinationOf);
    const own = matching.filter(({ isOfCommand }) => isOfCommand);
    const publication = own[0] ?? matching[0];
    return (
      publication && { publication, destination: destinationOf(publication)!, others: Math.max(0, own.length - 1) }
    );
  }

  get #elsewhere(): string {
    const { machine, direct } = this.#rig;
    if (machine.isolation !== undefined) return '';
    const seen = direct.ofProducer.length === 0 ? '' : ` It connected to ${direct.ofProducer.join(', ')}.`;
    return `${seen} It was not isolated, so it may have published to a real broker.`;
  }

  get #addressAdvice(): string {
    const { variables, placeholder } = this.#rig.settings.brokerDefinition.address;
    return `It gets the broker's address in ${variables[0]}, or in place of {${placeholder}}, and must flush its producer before it exits.`;
  }

  async #awaitPort(): Promise<void> {
    const [rig, instance] = [this.#rig, this.#rig.latest!];
    for (const beganMs = rig.now(); !(await isListening(instance, rig.machine)); await rig.wait(PROBE_INTERVAL_MS)) {
      if (!instance.isAlive) throw startError(rig);
      if (mayBeStarting(rig, instance)) continue;
      if (rig.now() - Math.min(instance.signAtMs, beganMs + 2 * SILENCE_MS_MAX) < SILENCE_MS_MAX) continue;
      const text = `${rig.settings.service} never listened on the port that it got as {port}.`;
      throw setupError(rig, {
        text,
        advice: 'Add --env NAME={port}, with the variable that it reads. If it is only slow, raise --start-timeout.',
      });
    }
  }

  #errorOf(problem: string, { stdout, stderr }: CommandResult, advice = ''): CheckSetupError {
    const rig = this.#rig;
    const quoted = (line: string): string => `  | ${shortLogLine(rig.mask(line), LINE_CHARACTERS_SHOWN)}`;
    const lines = [stdout, stderr].flatMap((text) =>
      stripVTControlCharacters(text)
        .split(/\r?\n/)
        .filter((line) => line.trim() !== '' && !isStackFrame(line))
        .slice(-LINES_SHOWN),
    );
    const ofService = firstErrorIn(this.#rig.latest!.output);
    const message = [
      problem,
      ...(lines.length === 0 ? ['It printed nothing.'] : ['Its output ended with:', ...lines.map(quoted)]),
      ...(ofService.length === 0 ? [] : [`${rig.settings.service} printed:`, ...ofService.map(quoted)]),
      ...(rig.broker.clues ?? []),
      advice,
    ];
    return new CaptureError(message.join('\n').trim());
  }
}

function listOf(destinations: readonly string[]): string {
  return destinations
    .slice(0, 5)
    .map((each) => `the ${titleOf(each)}`)
    .join(', ');
}
