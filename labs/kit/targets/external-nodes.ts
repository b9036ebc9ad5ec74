/**
 * The brokers of an external cluster, controlled through the user's commands.
 *
 * Invariants:
 * - A broker counts as killed or paused from before its command starts, because an interrupted command may have worked.
 * - The commands for one broker run one at a time.
 * - After `close` no broker is killed or paused.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import type { Ports } from '@mqlab/core/ports/ports.ts';
import { ClusterView } from './cluster-view.ts';
import { type CommandOptions, nodeCommandText, runNodeCommand } from './node-command.ts';
import type { NodeCommands, TargetNode } from './target.ts';

const LIVE_MS_MAX = 60_000;
const POLL_MS = 50;

export interface ExternalNode extends TargetNode {
  readonly address: Address;
  /** The address at which the lab's clients reach it. */
  readonly proxyAddress: Address;
  isDown: boolean;
  isPaused: boolean;
}

/** The start command succeeded, but the broker is not back yet. */
export class NotJoinedError extends Error {}

export class ExternalNodes {
  readonly all: readonly ExternalNode[];
  /** Connects to the brokers directly, so topic names need the run's prefix. */
  readonly view: ClusterView;
  readonly #clock: Clock;
  readonly #commands: NodeCommands;
  readonly #options: CommandOptions;
  readonly #lastCommand = new Map<number, Promise<unknown>>();
  #isClosed = false;

  constructor(ports: Ports, all: readonly ExternalNode[], commands: NodeCommands, options: CommandOptions = {}) {
    this.#options = options;
    this.all = all;
    this.#clock = ports.clock;
    this.#commands = commands;
    this.view = new ClusterView(
      ports,
      (id) => all.find((node) => node.id === id)?.address ?? null,
      () => all.filter((node) => !node.isDown && !node.isPaused).map((node) => node.id),
    );
  }

  kill(node: ExternalNode): Promise<void> {
    return this.#inTurn(node, async () => {
      if (this.#isClosed || node.isDown) return;
      node.isDown = true;
      await runNodeCommand(this.#commands.kill!, node.id, this.#options);
    });
  }

  pause(node: ExternalNode): Promise<void> {
    return this.#inTurn(node, async () => {
      if (this.#isClosed || node.isDown) return;
      node.isPaused = true;
      await runNodeCommand(this.#commands.pause!, node.id, this.#options);
    });
  }

  start(node: ExternalNode): Promise<void> {
    return this.#inTurn(node, async () => {
      if (!node.isDown) return;
      this.view.drop(node.id);
      await this.#undo(this.#commands.start!, node);
      await this.#whenLive(node);
      node.isDown = false;
    });
  }

  resume(node: ExternalNode): Promise<void> {
    return this.#inTurn(node, async () => {
      if (!node.isPaused) return;
      await this.#undo(this.#commands.resume!, node).catch((error) => {
        // It was killed while it was paused.
        if (!node.isDown) throw error;
      });
      node.isPaused = false;
    });
  }

  /** Resumes and starts every broker. A failure on one does not stop the others. */
  async restore(): Promise<void> {
    // All at once: a broker may need the others for a controller quorum.
    const results = await Promise.allSettled(this.all.flatMap((node) => [this.resume(node), this.start(node)]));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.restore();
    this.view.close();
  }

  /** The commands that bring the brokers back, or null if all are running. */
  leftovers(): string | null {
    const { start, resume } = this.#commands;
    const lines = this.all.flatMap(({ id, isPaused, isDown }) => [
      ...(isPaused ? [`Broker ${id} may still be paused. To resume it:\n  ${nodeCommandText(resume!, id)}`] : []),
      ...(isDown ? [`Broker ${id} may still be down. To start it:\n  ${nodeCommandText(start!, id)}`] : []),
    ]);
    return lines.length === 0 ? null : lines.join('\n');
  }

  #inTurn({ id }: ExternalNode, command: () => Promise<void>): Promise<void> {
    const done = (this.#lastCommand.get(id) ?? Promise.resolve()).then(command);
    this.#lastCommand.set(
      id,
      done.catch(() => {}),
    );
    return done;
  }

  /** A start or resume command may fail because the broker is already running. That is not an error. */
  async #undo(command: string, { id }: ExternalNode): Promise<void> {
    try {
      await runNodeCommand(command, id, { ...this.#options, mayKeepRunning: true });
    } catch (error) {
      if (!(await this.view.isLive(id))) throw error;
    }
  }

  /** Waits until the broker has caught up and is unfenced. */
  async #whenLive({ id }: ExternalNode): Promise<void> {
    const began = this.#clock.monotonic();
    while (!(await this.view.isLive(id))) {
      if (this.#clock.monotonic() - began > LIVE_MS_MAX) {
        throw new NotJoinedError(`Broker ${id} was started, but has not joined the cluster after ${LIVE_MS_MAX} ms`);
      }
      await sleep(this.#clock, POLL_MS);
    }
  }
}
