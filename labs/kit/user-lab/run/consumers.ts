/**
 * The consumer processes of a run, under the kit's supervisor, and the faults that hit them.
 *
 * Each group has one standby. It joins when a member is paused, and for the fault `rebalance`.
 */
import { type Life, Members } from '../../application/members.ts';
import type { Side } from '../file/definition.ts';
import type { PlannedFault } from '../plan.ts';
import { runApplication } from './application.ts';
import { HEARTBEAT_MS } from './consumer.ts';
import { type Run, UserProcess } from './process.ts';
import type { StoreData } from './store.ts';

const RESTART_MS = 100;
const JOIN_MS_MAX = 15_000;
/** The member's current call lasts until it has learned of the rebalance. Otherwise its work would be done by then. */
const REBALANCE_MS = 2 * HEARTBEAT_MS;

export class Consumers {
  readonly members: Members;
  /** The number of fault points so far. */
  points = 0;
  readonly #run: Run;
  readonly #resend: (delayMs: number) => void;
  /** The first processes in the order of their topics, then the standbys. */
  readonly #topicOf = new Map<string, string>();
  readonly #first: readonly string[];
  readonly #standbys = new Map<string, string>();
  readonly #processes = new Map<Life, UserProcess>();

  constructor(run: Run, side: Side, data: StoreData, resend: (delayMs: number) => void) {
    this.#run = run;
    this.#resend = resend;
    const add = (topic: string): string => {
      const name = `c${this.#topicOf.size + 1}`;
      this.#topicOf.set(name, topic);
      return name;
    };
    const topics = run.setup.topics.filter(({ consumers }) => consumers > 0);
    this.#first = topics.flatMap(({ name, consumers }) => Array.from({ length: consumers }, () => add(name)));
    for (const { name } of topics) this.#standbys.set(name, add(name));
    this.members = new Members(run, {
      names: [...this.#topicOf.keys()],
      faults: [],
      restartMs: RESTART_MS,
      standbyOf: (name) => this.#standbyOf(name),
      onStep: (life) => this.#onPoint(life),
      main: (life) => {
        const process = new UserProcess(run, life, this.#processes.size);
        this.#processes.set(life, process);
        return runApplication(process, side, this.#topicOf.get(life.name)!, data);
      },
    });
  }

  /** The group of the first topic starts last, so that a drain time does not include the start of the others. */
  async start(): Promise<void> {
    const { setup, recorder } = this.#run;
    const isSource = (name: string): boolean => this.#topicOf.get(name) === setup.topics[0]!.name;
    for (const name of this.#first) if (!isSource(name)) this.members.start(name);
    const groups = (): number =>
      new Set(recorder.operations.flatMap(({ data }) => (data.type === 'assign' ? data.group : []))).size;
    await this.members.until(() => groups() === this.#standbys.size - 1, JOIN_MS_MAX);
    for (const name of this.#first.filter(isSource)) this.members.start(name);
  }

  /** The running incarnations. */
  get processes(): UserProcess[] {
    return this.members.lives.flatMap((life) => this.#processes.get(life) ?? []);
  }

  /** Every process only waits for records. */
  get isQuiet(): boolean {
    const waits = ({ calls, polledAtMs, readsClock }: UserProcess): boolean =>
      calls === 0 && polledAtMs === null && !readsClock;
    return this.members.isQuiet && this.processes.every(waits);
  }

  #standbyOf(name: string): string {
    return this.#standbys.get(this.#topicOf.get(name)!)!;
  }

  #onPoint(life: Life): void {
    const point = this.points++;
    for (const fault of this.#run.plan.faults) if (fault.point === point && life.isCurrent) this.#inject(life, fault);
  }

  /** A fault reaches its goal when it takes effect. An armed one does so at the next call that it applies to. */
  #inject(life: Life, { kind, ms }: PlannedFault): void {
    const { recorder, activity } = this.#run;
    const { armed } = this.#processes.get(life)!;
    const standby = this.#standbyOf(life.name);
    const role = this.members.isRunning(standby) ? 'leaves' : 'joins';
    const hit = kind === 'rebalance' ? { detail: standby, role } : { detail: life.name };
    recorder.note('kit', { type: 'fault', kind, ...hit, inFlight: true });
    switch (kind) {
      case 'slow-store':
        return void armed.set(kind, ms);
      case 'store-error':
      case 'send-error':
      case 'commit-error':
        return void armed.set(kind, 0);
      case 'rebalance':
        this.members.apply({ kind, app: standby });
        return void armed.set(kind, REBALANCE_MS);
      case 'resend':
        this.#resend(ms);
        break;
      default:
        this.members.apply({ kind: kind === 'restart' ? 'stop-app' : `${kind}-app`, app: life.name, durationMs: ms });
    }
    recorder.reach(kind);
    activity.advance(ms);
  }
}
