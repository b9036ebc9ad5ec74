/**
 * A simulated process. It has a name, which is also its host name, a persistent disk, and successive incarnations.
 *
 * Invariant: the timers, callbacks and promises of an ended incarnation never run. Code that is still running gets
 * `ProcessEnded` from every port. Its writes stay in the page cache unless power was lost.
 */
import type { Clock, Timer } from '../clock.ts';
import type { Ports } from '../ports.ts';
import type { SimDisk } from './disk.ts';
import type { SimEvent } from './event-queue.ts';
import { SimFiles } from './files.ts';
import { SimRandom } from './random.ts';
import { EVENT_DEFER, EVENT_SPAWN, EVENT_TIMER, type SimWorld } from './world.ts';

/** Thrown to code of an ended incarnation. The world ignores it. */
export class ProcessEnded extends Error {
  constructor(name: string) {
    super(`the simulated process ${name} has ended`);
    this.name = 'ProcessEnded';
  }
}

/** One incarnation of a process, from start to crash. */
export interface SimLife {
  readonly id: number;
  readonly process: SimProcess;
  alive: boolean;
}

interface SimPorts extends Ports {
  readonly files: SimFiles;
}

export interface ClockSettings {
  /** Added to the wall clock. */
  readonly skewMs?: number;
  /** How much faster than virtual time this clock runs, in parts per million. */
  readonly driftPpm?: number;
}

export class SimProcess {
  readonly name: string;
  readonly disk: SimDisk;
  /** The limit on open files, or null for none. */
  handlesMax: number | null = null;
  readonly #world: SimWorld;
  #life: SimLife;
  #ports: SimPorts;
  #lifeCount = 0;
  #paused = false;
  #held: SimEvent[] = [];
  #skewMs = 0;
  #rate = 1;
  /** The clock's reading when its rate last changed. */
  #baseWorldMs = 0;
  #baseMs = 0;

  constructor(world: SimWorld, name: string, disk: SimDisk) {
    this.#world = world;
    this.name = name;
    this.disk = disk;
    this.#life = this.#newLife();
    this.#ports = this.#newPorts(this.#life);
  }

  /** The ports of the current incarnation. */
  get ports(): Ports {
    return this.#ports;
  }

  get life(): SimLife {
    return this.#life;
  }

  get alive(): boolean {
    return this.#life.alive;
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Runs `body` as an event of this process. An exception or rejection is a failure of the process. */
  spawn(body: (ports: Ports) => void | Promise<void>): void {
    const life = this.#life;
    const ports = this.#ports;
    if (!life.alive) throw new ProcessEnded(this.name);
    this.#world.schedule(0, life, EVENT_SPAWN, () => {
      void body(ports);
    });
  }

  /** Simulates SIGKILL. Timers stop, connections reset and locks are released. The page cache survives. */
  crash(): void {
    if (!this.#life.alive) return;
    this.#endLife();
    this.#world.network.lifeEnded(this.#life, 'crash');
  }

  /** Called by `SimWorld.powerCut`. The host is silent until `restart`, and peers get no reset. */
  powerOff(): void {
    const wasAlive = this.#life.alive;
    this.#endLife();
    if (wasAlive) this.#world.network.lifeEnded(this.#life, 'power');
    this.#world.network.setHostUp(this.name, false);
    this.disk.powerCut(
      this.#world.random(`power:${this.name}:${this.#lifeCount}`),
      this.#world.powerCutTakes === 'everything',
    );
  }

  /** Starts a new incarnation on the same disk. */
  restart(): Ports {
    if (this.#life.alive) throw new Error(`the simulated process ${this.name} is alive`);
    this.#life = this.#newLife();
    this.#ports = this.#newPorts(this.#life);
    this.#world.network.setHostUp(this.name, true);
    return this.#ports;
  }

  /** Simulates SIGSTOP. Events are held, but the host still buffers incoming bytes. */
  pause(): void {
    this.#paused = true;
  }

  /** Simulates SIGCONT. The held events run in order. */
  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    const held = this.#held;
    this.#held = [];
    for (const event of held) this.#world.reschedule(event);
  }

  hold(event: SimEvent): void {
    this.#held.push(event);
  }

  setClock(settings: ClockSettings): void {
    this.#baseMs = this.monotonic();
    this.#baseWorldMs = this.#world.timeMs;
    this.#skewMs = settings.skewMs ?? this.#skewMs;
    if (settings.driftPpm !== undefined) this.#rate = 1 + settings.driftPpm / 1e6;
  }

  /** Returns the process's wall clock time. */
  now(): number {
    return Math.floor(this.#world.startTimeMs + this.monotonic() + this.#skewMs);
  }

  /** The clock's speed relative to virtual time. */
  get clockRate(): number {
    return this.#rate;
  }

  monotonic(): number {
    return this.#baseMs + (this.#world.timeMs - this.#baseWorldMs) * this.#rate;
  }

  #endLife(): void {
    this.#life.alive = false;
    this.#paused = false;
    this.#held = [];
    this.#ports.files.endLife();
    this.disk.releaseLocks(this.#life);
  }

  #newLife(): SimLife {
    this.#lifeCount += 1;
    return { id: this.#world.nextLifeId(), process: this, alive: true };
  }

  #newPorts(life: SimLife): SimPorts {
    const world = this.#world;
    return {
      clock: new SimClock(world, this, life),
      random: new SimRandom(world.seed, `process:${this.name}:${this.#lifeCount}`),
      files: new SimFiles(world, life, this.disk),
      network: world.network.portOf(life),
    };
  }
}

/** The clock port of one incarnation. */
class SimClock implements Clock {
  readonly #world: SimWorld;
  readonly #process: SimProcess;
  readonly #life: SimLife;

  constructor(world: SimWorld, process: SimProcess, life: SimLife) {
    this.#world = world;
    this.#process = process;
    this.#life = life;
  }

  now(): number {
    return this.#process.now();
  }

  monotonic(): number {
    return this.#process.monotonic();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    if (!(delayMs >= 0 && Number.isFinite(delayMs))) throw new RangeError(`timer delay ${delayMs} ms`);
    const event = this.#world.schedule(delayMs / this.#process.clockRate, this.#life, EVENT_TIMER, callback);
    return new SimTimer(this.#world, event);
  }

  defer(callback: () => void): void {
    this.#world.schedule(0, this.#life, EVENT_DEFER, callback);
  }
}

class SimTimer implements Timer {
  readonly #world: SimWorld;
  readonly #event: SimEvent;

  constructor(world: SimWorld, event: SimEvent) {
    this.#world = world;
    this.#event = event;
  }

  cancel(): void {
    this.#world.cancel(this.#event);
  }
}
