/** One simulated machine with the learner's program on it. It restarts immediately after a crash. */
import type { SimProcess } from '@mqlab/core/ports/sim/process.ts';
import { Disk, type DiskOutcome } from '../host/disk.ts';
import { Machine } from '../host/machine.ts';
import type { Channel, Incarnation } from '../host/program.ts';
import type { Command, Notice, Request } from '../host/protocol.ts';
import type { Crash, NodeName } from '../plans/plan.ts';
import { type Change, NodeDisk } from './node-disk.ts';
import type { Simulation } from './simulation.ts';
import { type FileImage, type Happening, recordsIn } from './timeline.ts';

const FSYNC_MS = 5;
const DISK_BYTES = 64 * 1024 * 1024;
const EVENT_MAX = { commands: 30_000, bytes: DISK_BYTES };

export interface NodeOptions {
  readonly retention: number;
  startProgram(): Incarnation;
  /** Receives each line of the three streams. */
  trace?(timeMs: number, node: string, stream: 'stdin' | 'stdout' | 'stderr', line: string): void;
}

export interface Message {
  readonly from: Node;
  readonly to: Node;
  readonly body: unknown;
  /** Of its sender. */
  readonly epoch: number;
}

/** What a node needs from its cluster. */
interface Links {
  send(to: string, body: unknown): boolean;
  onFlush(): void;
}

/** Counts since the start of the incarnation. */
class Meter {
  fsyncs = 0;
  readBytes = 0;
  appendedBytes = 0;
  sentBytes = 0;
  diskBytesMax = 0;
  filesMax = 0;
}

export class Node {
  readonly name: NodeName;
  readonly disk: NodeDisk;
  machine!: Machine;
  program!: Incarnation;
  meter!: Meter;
  /** Its program has broken the protocol, or sent the reply that failed the run. */
  hasFailed = false;
  /** Of the last role that its program has read. */
  epoch = 0;
  /** When its newest input arrived, and the newest that it can have appended and flushed. See `durability.ts`. */
  input = { heard: 0, appended: 0, flushed: 0 };
  beforeChange: ((change: Change) => void) | undefined;
  /** To its disk, since `disarm`. */
  changes = 0;
  readonly #simulation: Simulation;
  readonly #options: NodeOptions;
  readonly #links: Links;
  readonly #process: SimProcess;
  #trap: { readonly at: Crash['at']; left: number; hasBegun: boolean; fire(): void } | null = null;
  /** The message being handled. */
  #message: (Happening & { kind: 'message' }) | null = null;
  /** About each queued message. */
  #inbox: { readonly epoch: number; readonly isDelayed: boolean }[] = [];
  /** The running command is an fsync that has something to flush. */
  #wasDirty = false;

  constructor(name: NodeName, simulation: Simulation, options: NodeOptions, links: Links) {
    this.name = name;
    this.#simulation = simulation;
    this.#options = options;
    this.#links = links;
    this.#process = simulation.world.process(name);
    this.disk = new NodeDisk(this.#process.disk);
    this.#process.disk.capacityBytes = DISK_BYTES;
    this.#process.disk.intercept = ({ kind }) => (kind === 'flush' ? { delayMs: FSYNC_MS } : undefined);
    this.#start();
  }

  receive({ from, body, epoch }: Message, isDelayed: boolean): void {
    this.#inbox.push({ epoch, isDelayed });
    this.machine.notify({ type: 'message', from: from.name, body });
  }

  /** Calls `fire` at the crash's moment. It must crash this node. */
  arm({ at, later = 0 }: Crash, fire: () => void): void {
    this.#trap = { at, left: later, hasBegun: false, fire };
  }

  disarm(): void {
    this.#trap = null;
    this.changes = 0;
  }

  crash(crash: Crash): void {
    this.stop();
    this.#process.crash();
    if (crash.power === undefined) this.#simulation.record({ kind: 'kill', node: this.name, disk: this.disk.files() });
    else this.#simulation.record({ kind: 'power', node: this.name, disk: this.#cutPower(crash) });
    this.#process.restart();
    this.#start();
  }

  replace(): void {
    this.stop();
    this.#process.crash();
    const { files } = this.#process.restart();
    for (const { name } of files.list('.')) files.remove(name);
    this.input = { heard: 0, appended: 0, flushed: 0 };
    this.#simulation.record({ kind: 'replace', node: this.name });
    this.#start();
  }

  stop(): void {
    this.machine.stop();
    this.program.kill();
  }

  #cutPower(crash: Crash): FileImage[] {
    const { world } = this.#simulation;
    const after = this.disk.cutPower(crash, () => world.random('garbage'));
    world.powerCut([this.name]);
    this.#flushed();
    return after;
  }

  #flushed(): void {
    this.input.flushed = this.input.appended;
    this.#links.onFlush();
  }

  #start(): void {
    const { clock, files } = this.#process.ports;
    this.program = this.#options.startProgram();
    this.meter = new Meter();
    this.#message = null;
    this.#inbox = [];
    this.machine = new Machine({
      channel: this.#channelTo(this.program),
      clock,
      disk: new Disk(files, '.'),
      eventMax: EVENT_MAX,
      send: this.#links.send,
      onFailure: (error) => {
        this.hasFailed = true;
        this.#simulation.stop(error);
      },
      beforeCommand: (command) => this.#before(command),
      afterCommand: (command, outcome) => this.#after(command, outcome),
    });
    this.machine.notify({ type: 'recover', node: this.name, retention: this.#options.retention });
  }

  #channelTo(program: Incarnation): Channel {
    program.onStderr = (text) => this.#trace('stderr', text.trimEnd());
    return {
      read: () => this.#simulation.outside(() => program.read()),
      write: (line) => {
        const event = line as Notice | Request;
        if (event.type === 'message' || event.type === 'produce') this.input.heard = this.#simulation.timeline.length;
        if (event.type === 'message') this.#noteMessage(event);
        if (event.type === 'role') this.epoch = event.epoch;
        this.#trace('stdin', line);
        program.write(line);
      },
    };
  }

  #trace(stream: 'stdin' | 'stdout' | 'stderr', line: string | object): void {
    const { timeMs } = this.#simulation.world;
    this.#options.trace?.(timeMs, this.name, stream, typeof line === 'string' ? line : JSON.stringify(line));
  }

  #before(command: Command): void {
    const trap = this.#trap;
    const change = this.disk.changeBy(command);
    if (change !== undefined) {
      this.beforeChange?.(change);
      this.changes++;
      const isDue = trap?.at === 'change' || (trap?.at === 'fsync' && change.type === 'fsync');
      if (isDue && trap.left-- === 0) {
        if (trap.at === 'fsync' || change.type !== 'fsync') return trap.fire();
        // By the end of the fsync, what the node sent before it has arrived.
        this.#simulation.world.after(FSYNC_MS - 0.25, () => this.#trap === trap && trap.fire());
      }
    }
    this.#trace('stdout', command);
    if (this.#message !== null && (change !== undefined || command.type === 'reply')) this.#message.hasEffect = true;
    if (this.#message !== null && (change?.type === 'truncate' || change?.type === 'delete'))
      this.#message.hasDiscarded = true;
    if (command.type === 'done') this.#message = null;
    this.#wasDirty = change?.type === 'fsync';
  }

  #noteMessage({ from, body }: Notice & { type: 'message' }): void {
    const { epoch, isDelayed } = this.#inbox.shift()!;
    const lateFrom = isDelayed || epoch < this.epoch ? epoch : undefined;
    this.#message = { kind: 'message', node: this.name, from, body, lateFrom, isDelayed };
    this.#simulation.record(this.#message);
  }

  #after(command: Command, outcome: DiskOutcome): void {
    this.#count(command, outcome);
    const hasEffect = this.#record(command, outcome) || command.type === 'reply' || command.type === 'send';
    if (command.type === 'append') this.input.appended = this.input.heard;
    if (command.type === 'fsync') this.#flushed();
    const trap = this.#trap;
    if (trap?.at === undefined || trap.at === 'fsync' || trap.at === 'change' || !hasEffect) return;
    trap.hasBegun ||= trap.at === 'write' || trap.at === command.type || trap.at === outcome.change;
    if (trap.hasBegun && trap.left-- === 0) trap.fire();
  }

  #count(command: Command, outcome: DiskOutcome): void {
    const { meter } = this;
    const { disk } = this.#process;
    const bytes = command.type === 'send' ? JSON.stringify(command.body).length : (outcome.bytes ?? 0);
    this.#simulation.charge(bytes);
    if (command.type === 'fsync') meter.fsyncs++;
    if (command.type === 'read') meter.readBytes += bytes;
    if (command.type === 'append') meter.appendedBytes += bytes;
    if (command.type === 'send') meter.sentBytes += bytes;
    meter.diskBytesMax = Math.max(meter.diskBytesMax, disk.usedBytes);
    meter.filesMax = Math.max(meter.filesMax, disk.root.entries.size);
  }

  /** Adds a disk command to the timeline, unless it did nothing. Returns whether it changed the disk. */
  #record(command: Command, { bytes = 0, change }: DiskOutcome): boolean {
    if (!('file' in command)) return false;
    const simulation = this.#simulation;
    const place = { node: this.name, file: command.file };
    if (command.type !== 'fsync' && bytes === 0 && change === undefined) return false;
    switch (command.type) {
      case 'read':
        simulation.record({ kind: 'read', ...place, bytes });
        return false;
      case 'fsync':
        simulation.record({ kind: 'fsync', ...place, isRedundant: !this.#wasDirty });
        return this.#wasDirty;
      case 'append':
        simulation.record({
          kind: 'append',
          ...place,
          bytes,
          records: recordsIn(Buffer.from(command.data, 'base64').toString('latin1')),
        });
        break;
      case 'truncate':
        if (change === 'discard') simulation.record({ kind: 'truncate', ...place, bytes: command.size });
        break;
      case 'rename':
        simulation.record({ kind: 'rename', ...place, to: command.to });
        break;
      case 'delete':
        simulation.record({ kind: 'delete', ...place });
    }
    return true;
  }
}
