/**
 * Injects faults into nodes and applications, and tracks their state.
 *
 * An action that does not apply, such as killing a process that is down, is ignored. This makes every plan valid. A
 * disconnected process stays disconnected after a restart.
 */
import type { NodeSnapshot, ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';
import type { Recorder } from '../../kit/history/history.ts';
import type { SimTarget } from '../../kit/targets/sim-target.ts';
import type { Action } from './plan.ts';
import type { PlayEvent } from './snapshot.ts';

/** An application that can be started. `ended` is called when its process dies. */
interface Application {
  readonly name: string;
  start(): void;
  ended(): void;
}

interface Actor {
  life: 'none' | 'up' | 'down' | 'off';
  isPaused: boolean;
  isCut: boolean;
}

export class Actors {
  readonly #target: SimTarget;
  readonly #recorder: Recorder;
  readonly #emit: (event: Omit<PlayEvent, 'at'>) => void;
  readonly #applications: ReadonlyMap<string, Application>;
  readonly #actors = new Map<string, Actor>();
  readonly #full = new Set<number>();

  constructor(
    target: SimTarget,
    recorder: Recorder,
    applications: readonly Application[],
    emit: (event: Omit<PlayEvent, 'at'>) => void,
  ) {
    this.#target = target;
    this.#recorder = recorder;
    this.#emit = emit;
    this.#applications = new Map(applications.map((each) => [each.name, each]));
    for (const name of this.#applications.keys()) this.#actors.set(name, newActor('none'));
    for (const { id } of target.nodes) this.#actors.set(String(id), newActor('up'));
  }

  act(action: Action, who: string): void {
    const application = this.#applications.get(who);
    if (application === undefined) this.#actOnNode(action, Number(who));
    else this.#actOnApplication(action, application);
  }

  /** Returns null if the process has never been started. */
  stateOf(name: string): ProcessState | null {
    const { life, isPaused, isCut } = this.#of(name);
    if (life === 'none') return null;
    return life !== 'up' ? life : isPaused ? 'paused' : isCut ? 'cut' : 'up';
  }

  nodes(controller: number | null): NodeSnapshot[] {
    return this.#target.nodes.map((node) => {
      const state = this.stateOf(String(node.id))!;
      return {
        id: node.id,
        isBroker: node.isBroker,
        isActiveController: node.id === controller,
        state: state === 'up' && node.running === null ? 'starting' : state,
        isDiskFull: this.#full.has(node.id),
      };
    });
  }

  /** Records that a process exited without a command, because of a full disk or a bug. */
  noticeEnd(host: string): void {
    const node = this.#target.nodes.find((each) => each.host === host);
    const name = node === undefined ? host : String(node.id);
    const actor = this.#actors.get(name);
    if (actor?.life !== 'up') return;
    Object.assign(actor, { life: 'down', isPaused: false });
    this.#applications.get(name)?.ended();
    this.#emit({ kind: 'failed', who: node?.id ?? name });
  }

  #of(name: string): Actor {
    return this.#actors.get(name)!;
  }

  #actOnNode(action: Action, id: number): void {
    const target = this.#target;
    const actor = this.#of(String(id));
    const others = target.nodes.filter((node) => node.id !== id).map((node) => node.id);
    const end = (life: 'down' | 'off', how: () => Promise<void>): void => {
      if (actor.life !== 'up') return;
      Object.assign(actor, { life, isPaused: false });
      void how();
    };
    switch (action) {
      case 'kill':
        return end('down', () => target.killBroker(id));
      case 'power-off':
        return end('off', () => target.powerCutBroker(id));
      case 'start':
        if (actor.life === 'up') return;
        actor.life = 'up';
        target.startBroker(id).then(
          () => {
            if (this.#target.nodes.find((node) => node.id === id)?.running !== null)
              this.#emit({ kind: 'started', who: id });
          },
          () => {}, // `noticeEnd` reports a failed start.
        );
        return;
      case 'pause':
        if (actor.life !== 'up') return;
        actor.isPaused = true;
        return target.pauseBroker(id);
      case 'resume':
        actor.isPaused = false;
        return target.resumeBroker(id);
      case 'cut':
        actor.isCut = true;
        for (const other of others) target.cutNodes(id, other);
        return;
      case 'join':
        actor.isCut = false;
        // Other disconnected nodes stay disconnected.
        for (const other of others) if (!this.#of(String(other)).isCut) target.healNodes(id, other);
        return;
      case 'fill-disk':
        this.#full.add(id);
        return target.fillDisk(id);
      case 'free-disk':
        this.#full.delete(id);
        return target.freeDisk(id);
      case 'lose-answer':
        return;
    }
  }

  #actOnApplication(action: Action, application: Application): void {
    const target = this.#target;
    const { name } = application;
    const actor = this.#of(name);
    const isUp = actor.life === 'up';
    switch (action) {
      case 'start':
        if (isUp) return;
        actor.life = 'up';
        return application.start();
      case 'kill':
        if (!isUp) return;
        Object.assign(actor, { life: 'down', isPaused: false });
        this.#recorder.note(name, { type: 'crash' });
        target.crashApp(name);
        return application.ended();
      case 'pause':
        if (!isUp) return;
        actor.isPaused = true;
        return target.pauseApp(name);
      case 'resume':
        if (!actor.isPaused) return;
        actor.isPaused = false;
        return target.resumeApp(name);
      case 'cut':
        if (!isUp) return;
        actor.isCut = true;
        return target.cutLink(name);
      case 'join':
        actor.isCut = false;
        return target.healLink(name);
      default:
        return;
    }
  }
}

function newActor(life: Actor['life']): Actor {
  return { life, isPaused: false, isCut: false };
}
