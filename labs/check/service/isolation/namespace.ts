/**
 * A network namespace, seen from outside. `keeper.ts` is the process in it.
 *
 * Invariant: no interface of it leads to the machine's network. Bytes leave it only through a listener that `listen` has returned.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Server, Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../result.ts';
import type { Recipe } from './availability.ts';
import type { Operations, Request, Response } from './keeper.ts';

const KEEPER = new URL('./keeper.ts', import.meta.url);
const ERROR_CHARACTERS_MAX = 1000;

export class Namespace {
  readonly #recipe: Recipe;
  readonly #keeper: ChildProcess;
  readonly #closed: Promise<void>;
  readonly #pending = new Map<number, { resolve(value: never): void; reject(error: Error): void }>();
  #nextId = 0;
  #stderr = '';

  private constructor(recipe: Recipe) {
    const [program, ...words] = [...recipe.create, process.execPath, fileURLToPath(KEEPER)];
    this.#recipe = recipe;
    // In its own process group, it survives Ctrl-C until the rig has closed.
    this.#keeper = spawn(program!, words, {
      env: recipe.env,
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    const onProblem = (text: unknown): void => {
      this.#stderr = `${this.#stderr}${text}`.slice(0, ERROR_CHARACTERS_MAX);
    };
    this.#keeper.on('error', onProblem).stderr!.on('data', onProblem);
    this.#keeper.on('message', ({ id, value, error }: Response, server) => {
      const call = this.#pending.get(id);
      this.#pending.delete(id);
      if (error === undefined) call?.resolve((server ?? value) as never);
      else call?.reject(Object.assign(new Error(error.message), error));
    });
    this.#closed = new Promise((resolve) => this.#keeper.once('close', () => resolve()));
    void this.#closed.then(() => {
      for (const { reject } of this.#pending.values()) reject(this.#lost());
    });
  }

  /** @throws CheckSetupError */
  static async open(recipe: Recipe): Promise<Namespace> {
    const namespace = new Namespace(recipe);
    // Before its first response, the process may still be in mqlab's own namespace.
    await namespace.call('refused', null);
    return namespace;
  }

  /** `/proc/PID/net` describes the namespace. */
  get pid(): number {
    return this.#keeper.pid!;
  }

  /** The command line that runs a command inside, as the same process. @throws CheckSetupError */
  enter(command: string | readonly string[], cwd: string): string[] {
    if (!this.#keeper.connected) throw this.#lost();
    const words = typeof command === 'string' ? ['/bin/sh', '-c', command] : command;
    return [...this.#recipe.enter(this.pid, cwd), ...words];
  }

  /** A `Site`: the server accepts connections from inside, in this process. */
  readonly listen = async (server: Server, address: Address): Promise<void> => {
    server.listen(await this.call('listen', address));
  };

  call<Name extends keyof Operations>(
    name: Name,
    argument: Parameters<Operations[Name]>[0],
    socket?: Socket,
  ): Promise<Awaited<ReturnType<Operations[Name]>>> {
    return new Promise((resolve, reject) => {
      if (!this.#keeper.connected) throw this.#lost();
      const id = this.#nextId++;
      this.#pending.set(id, { resolve, reject });
      this.#keeper.send({ id, name, argument } satisfies Request, socket);
    });
  }

  close(): Promise<void> {
    this.#keeper.kill('SIGKILL');
    return this.#closed;
  }

  #lost(): CheckSetupError {
    return new CheckSetupError(`The process that isolates the service has exited.\n${this.#stderr}`.trim());
  }
}
