/**
 * A service's database, as a fault locks and changes it.
 *
 * Invariant: what goes wrong here is never the service's failure. A fault that cannot begin is skipped, and one that
 * cannot be ended makes the grade inconclusive.
 */
import { dirname } from 'node:path';
import type { Scene } from '../../../check/service/faults/plugin.ts';
import { SqliteCopy } from '../../../check/service/stores/sqlite/copy.ts';
import { InconclusiveError } from '../catalog.ts';
import { tablesIn } from '../rows.ts';
import { Connections, StatementError } from './connections.ts';
import { driversOf } from './drivers.ts';
import { DATABASE_WORDS, type DatabaseWords } from './words.ts';

/** By file. A fault gets only its rig, and finds the database through the rig's environment. */
const CONNECTIONS = new Map<string, () => Promise<Connections | undefined>>();

/**
 * Lets faults use these files during `work`. The child process starts when the first fault needs it.
 *
 * @param directory The learner's directory.
 */
export async function withDatabases<T>(
  files: readonly string[],
  directory: string,
  work: () => Promise<T>,
): Promise<T> {
  let started: Promise<Connections | undefined> | undefined;
  for (const file of files)
    CONNECTIONS.set(
      file,
      () => (started ??= Connections.start(driversOf(directory, dirname(file)).values(), directory)),
    );
  try {
    return await work();
  } finally {
    for (const file of files) CONNECTIONS.delete(file);
    await (await started)?.close();
  }
}

export class Database {
  readonly words: DatabaseWords;
  readonly #scene: Scene;
  readonly #file: string;
  readonly #connections: Connections;

  /** Skips the fault, and returns undefined, if this machine cannot open the database. */
  static async of(scene: Scene): Promise<Database | undefined> {
    const { env, lang = 'en' } = scene.rig.settings;
    const file = env!.DATABASE_FILE!;
    const connections = await CONNECTIONS.get(file)?.();
    if (connections !== undefined) return new Database(scene, file, connections, DATABASE_WORDS[lang]);
    scene.skip(DATABASE_WORDS[lang].noDriver, true);
    return undefined;
  }

  private constructor(scene: Scene, file: string, connections: Connections, words: DatabaseWords) {
    this.words = words;
    this.#scene = scene;
    this.#file = file;
    this.#connections = connections;
  }

  /** Takes the write lock until `unlock`. Skips the fault, and returns false, if it cannot. */
  lock(): Promise<boolean> {
    return this.#orSkip(() => this.#connections.begin(this.#file));
  }

  unlock(): Promise<void> {
    return this.#connections.end(this.#file);
  }

  /** Whether the service holds the write lock for all of this time. */
  async staysLocked(ms: number): Promise<boolean> {
    return !(await this.#orGiveUp(() => this.#tryToWrite(async () => []), ms));
  }

  /** Commits the statements that begin a fault. Skips the fault, and returns false, if it cannot. */
  inject(statementsFor: (tables: readonly string[]) => readonly string[]): Promise<boolean> {
    return this.#orSkip(() => this.#tryToWrite(async () => statementsFor(await this.#tables())));
  }

  /**
   * Commits the statements that end a fault.
   *
   * @param kill Kills every instance. It is called if the service keeps its lock.
   * @throws InconclusiveError if the fault remains.
   */
  async heal(statements: readonly string[], kill: () => void): Promise<void> {
    const write = (): Promise<boolean> => this.#orGiveUp(() => this.#tryToWrite(async () => statements));
    if (await write()) return;
    kill();
    if (!(await write())) throw new InconclusiveError(this.words.notEnded(this.words.staysLocked));
  }

  async #orSkip(attempt: () => Promise<boolean>): Promise<boolean> {
    try {
      if (await this.#retry(attempt)) return true;
      this.#scene.skip(this.words.staysLocked);
    } catch (error) {
      if (!(error instanceof StatementError)) throw error;
      this.#scene.skip(this.words.notBegun(error.message), true);
    }
    return false;
  }

  async #orGiveUp(attempt: () => Promise<boolean>, msMax?: number): Promise<boolean> {
    try {
      return await this.#retry(attempt, msMax);
    } catch (error) {
      throw error instanceof StatementError ? new InconclusiveError(this.words.notEnded(error.message)) : error;
    }
  }

  async #retry(attempt: () => Promise<boolean>, msMax = this.#scene.profile.stuckMs): Promise<boolean> {
    const { rig } = this.#scene;
    for (const endMs = rig.now() + msMax; !(await attempt()); await rig.tick()) if (rig.now() > endMs) return false;
    return true;
  }

  /** Returns false if the service holds a lock. With a rollback journal, even its readers block the commit. */
  async #tryToWrite(statements: () => Promise<readonly string[]>): Promise<boolean> {
    if (!(await this.#connections.begin(this.#file))) return false;
    try {
      for (const sql of [...(await statements()), 'COMMIT']) await this.#connections.run(this.#file, sql);
      return true;
    } catch (error) {
      if (error instanceof StatementError && error.isBusy) return false;
      throw error;
    } finally {
      await this.unlock();
    }
  }

  async #tables(): Promise<string[]> {
    const copy = new SqliteCopy(this.#file);
    return tablesIn(copy).finally(() => copy.close());
  }
}
