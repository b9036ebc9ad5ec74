/**
 * Notes where a fault could strike in a run. It looks into files and messages, but only to choose the next plans: it
 * has no part in a verdict.
 */
import type { DiskMoment, Moment, SeenMessage, Trial } from '../plans/trial.ts';
import type { Fate } from '../sim/network.ts';
import type { Message, Node } from '../sim/node.ts';
import type { Change } from '../sim/node-disk.ts';
import type { Context } from './client.ts';
import { Doubts } from './doubts.ts';

/** Of one place in one step, and of one shape of message from one state of its sender. */
const MOMENTS_ALIKE_MAX = 4;
const MESSAGES_ALIKE_MAX = 2;
/** For copies of all messages. Two elections can bring back the sender's role, and a third is spare. */
const COPY_EPOCHS = 3;
const COPIES_MAX = 40;

const withoutNumbers = (text: string): string => text.replace(/-?\d+/g, '#');

/** The names and short words at the start of a JSON text, which tell one type of message from another. */
const shapeOf = (json: string): string =>
  [...new Set(json.slice(0, 300).match(/(?<=["':,[])[a-z_]{1,15}(?=["',}\]])/gi))].join();

export class Observer {
  readonly moments: DiskMoment[] = [];
  readonly messages: SeenMessage[] = [];
  readonly startsMs: number[] = [];
  doubt: Moment | undefined;
  readonly #context: Context;
  readonly #trial: Omit<Trial, 'script'>;
  readonly #counts = new Map<string, number>();
  readonly #lastChanges = new WeakMap<object, string>();
  readonly #copies: { readonly message: Message; readonly fromEpoch: number }[] = [];
  readonly #doubts: Doubts;
  /** The moment at the end of the last step, while the node's disk is unchanged. A later one replaces it. */
  readonly #resting = new WeakMap<object, DiskMoment>();
  #promises = 0;
  #timelineRead = 0;
  /** A step's crashes can strike until the next step acts. */
  #acting = { step: -1, crashesBefore: 0 };

  constructor(context: Context, trial: Omit<Trial, 'script'>) {
    this.#context = context;
    this.#trial = trial;
    this.#doubts = new Doubts(context);
    for (const node of context.cluster.nodes) node.beforeChange = (change) => this.#noteMoment(node, change);
    if (trial.watch ?? trial.copies)
      context.cluster.network.onMessage = (message, fate) => this.#noteMessage(message, fate);
  }

  beginStep(): void {
    this.startsMs.push(this.#context.simulation.world.timeMs);
  }

  deliverCopies(): void {
    const { network, epoch } = this.#context.cluster;
    for (const { message, fromEpoch } of this.#copies.slice(-COPIES_MAX))
      if (epoch >= fromEpoch && (this.#trial.copies === 'held' || epoch <= message.epoch + COPY_EPOCHS))
        network.repeat(message);
  }

  /** Call it before the step's crashes are armed. */
  beginAction(): void {
    const { cluster } = this.#context;
    for (const node of cluster.nodes) this.#noteMoment(node);
    this.#acting = { step: this.startsMs.length - 1, crashesBefore: cluster.crashCount };
  }

  #isWatched(step: number): boolean {
    const { watch } = this.#trial;
    return watch !== undefined && step >= watch.from && step < watch.to;
  }

  /** Returns how often it was counted before. */
  #count(key: string): number {
    const count = this.#counts.get(key) ?? 0;
    this.#counts.set(key, count + 1);
    return count;
  }

  #noteMoment(node: Node, change?: Change): void {
    const { cluster } = this.#context;
    const { step, crashesBefore } = this.#acting;
    const moment = { step, crashes: cluster.crashCount - crashesBefore, node: node.name, later: node.changes };
    this.#readTimeline();
    if (this.doubt === undefined && this.#doubts.seemsToLack(node)) this.doubt = moment;
    if (step >= (this.#trial.watch?.to ?? -1)) return;

    const { machine, disk } = node;
    const next = change === undefined ? 'rest' : withoutNumbers(`${change.type} ${change.file}`);
    const place = `${node === cluster.leader} ${this.#lastChanges.get(machine) ?? 'start'}, ${next}`;
    const resting = this.#resting.get(machine);
    if (change !== undefined) {
      this.#lastChanges.set(machine, next);
      this.#resting.delete(machine);
    }
    if (!this.#isWatched(step) || !cluster.mayCrash(node)) return;
    if (this.#count(`${step} ${moment.crashes} ${node.name} ${place}`) >= MOMENTS_ALIKE_MAX) return;
    const { durable, unflushed } = disk.digests();
    const others = cluster.nodes.map((each) => each !== node && Object.values(each.disk.digests()));
    const noted = {
      ...moment,
      leader: cluster.leader.name,
      eligible: cluster.nodes.filter((each) => cluster.isEligible(each)).map(({ name }) => name),
      place,
      isDiscarding: / (truncate|delete) /.test(place),
      unflushedFiles: disk.unflushedFiles.map(withoutNumbers),
      durable: `${durable} ${others} ${node.epoch} ${this.#promises}`,
      unflushed,
    };
    if (resting !== undefined) this.moments.splice(this.moments.indexOf(resting), 1);
    if (change === undefined) this.#resting.set(machine, noted);
    this.moments.push(noted);
  }

  #readTimeline(): void {
    const { timeline } = this.#context.simulation;
    for (; this.#timelineRead < timeline.length; this.#timelineRead++) {
      const step = timeline[this.#timelineRead]!;
      const isNews = step.kind === 'acknowledge' || (step.kind === 'call' && !step.isRoutine);
      const isPromise = isNews && step.reply !== undefined && !('error' in step.reply);
      if (isPromise) this.#promises++;
      this.#doubts.note(step, isPromise);
    }
  }

  #noteMessage(message: Message, fate: Fate): void {
    const { cluster } = this.#context;
    const { copies } = this.#trial;
    if (copies === 'held' && fate !== 'held') return;
    const [step, from, to] = [this.startsMs.length - 1, message.from.name, message.to.name];
    const later = this.#count(`${step} ${from} ${to}`);
    const [link, text] = [`${from} ${to} ${message.epoch} ${fate}`, JSON.stringify(message.body)];
    if (this.#count(`${link} ${text}`) > 0) return;
    const shape = shapeOf(text);
    if (this.#count(`${link} ${shape} ${message.from.meter.fsyncs}`) >= MESSAGES_ALIKE_MAX) return;
    if (this.#isWatched(step)) this.messages.push({ step, from, to, later, shape, isDelivered: fate === 'delivered' });
    // A copy must not cross the partition that the scenario is about.
    const isCutOff = fate === 'cut' || cluster.network.isStalled;
    if (copies !== undefined) this.#copies.push({ message, fromEpoch: isCutOff ? cluster.epoch + 1 : 0 });
  }
}
