/**
 * Connections to databases that a service has open. They are in a child process with a native SQLite.
 *
 * Invariant: mqlab's own process never opens such a file with SQLite. The WebAssembly build ignores the service's locks
 * and deletes its journal. A native connection would lose its POSIX locks whenever `SqliteCopy` closes the file.
 *
 * A request is the line `PATH,SQL`, with one statement. An empty statement closes the connection. The response is the
 * line `ok` or `error MESSAGE`. Each field is UTF-8 in hexadecimal. The child exits when its stdin closes.
 */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { killOnExit } from '@mqlab/bench/common/programs/kill-on-exit.ts';
import type { Command } from './drivers.ts';

/** The statement has failed, or the child has exited. */
export class StatementError extends Error {
  get isBusy(): boolean {
    return /database is locked|SQLITE_BUSY/.test(this.message);
  }
}

/** Only ends a hang. No statement waits for a lock. */
const RESPONSE_MS_MAX = 120_000;
const RESPONSE = /^(?:ok|error ([\da-f]*))$/;

export class Connections {
  readonly #child;
  readonly #closed: Promise<void>;
  /** Each gets the error of its request, if there is one. */
  readonly #waiting: ((error?: string) => void)[] = [];
  #exit: string | undefined;

  /** Starts the first driver that works. Returns undefined if none does. */
  static async start(drivers: Iterable<Command>, cwd: string): Promise<Connections | undefined> {
    for (const command of drivers) {
      const connections = new Connections(command, cwd);
      try {
        await connections.run(':memory:', 'PRAGMA busy_timeout = 0');
        return connections;
      } catch {
        await connections.close();
      }
    }
    return undefined;
  }

  private constructor([program, ...args]: Command, cwd: string) {
    this.#child = killOnExit(spawn(program, args, { cwd, stdio: ['pipe', 'pipe', 'ignore'], windowsHide: true }));
    this.#child.on('error', () => {}).stdin.on('error', () => {});
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      // A JVM prints its warnings here too.
      const [response, error] = RESPONSE.exec(line) ?? [];
      if (response !== undefined) this.#waiting.shift()?.(error && Buffer.from(error, 'hex').toString());
    });
    this.#closed = new Promise((resolve) => {
      this.#child.once('close', () => {
        this.#exit = `${program} has exited`;
        for (const respond of this.#waiting.splice(0)) respond(this.#exit);
        resolve();
      });
    });
  }

  /**
   * Takes the write lock, without waiting. Returns false if another connection has it.
   * @throws StatementError
   */
  async begin(path: string): Promise<boolean> {
    try {
      await this.run(path, 'PRAGMA busy_timeout = 0');
      await this.run(path, 'BEGIN IMMEDIATE');
      return true;
    } catch (error) {
      await this.end(path);
      if (error instanceof StatementError && error.isBusy) return false;
      throw error;
    }
  }

  /** @throws StatementError */
  run(path: string, sql: string): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#exit !== undefined) return reject(new StatementError(this.#exit));
      const timer = setTimeout(() => this.#child.kill('SIGKILL'), RESPONSE_MS_MAX);
      this.#waiting.push((error) => {
        clearTimeout(timer);
        if (error === undefined) resolve();
        else reject(new StatementError(error));
      });
      this.#child.stdin.write(`${[path, sql].map((field) => Buffer.from(field).toString('hex'))}\n`);
    });
  }

  /** Closes the connection, which rolls back its transaction. An open one could keep the service from switching to WAL. */
  async end(path: string): Promise<void> {
    await this.run(path, '').catch(() => {});
  }

  close(): Promise<void> {
    this.#child.stdin.end();
    return this.#closed;
  }
}
