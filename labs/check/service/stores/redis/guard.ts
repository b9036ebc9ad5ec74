/**
 * Finds the requests that could take a task of the user's from Redis.
 *
 * An entry is the user's if it has no id of this check, and its queue existed before the check. Until the service is up
 * on mqlab's broker, that holds for every queue that the service has not filled itself. A blocking command then waits
 * in the proxy, where it cannot get a task that arrives later.
 */
import type { Request } from '../../protocols/protocol.ts';
import type { QueueContext, QueueGuard } from '../queue-guard.ts';
import type { Login } from '../store.ts';
import { nameOfKey } from './client.ts';
import { argumentsOf, substitutes } from './decoder.ts';
import { RedisQueues } from './queues.ts';
import { sourceOfCall } from './scripts.ts';
import { QUEUE_TYPES, reaches, type Take, takeOf, timeoutFor, typesTakenBy } from './takes.ts';

/** Together, one of each is a take. Alone, they also serve a ranking or a cache. */
const [PEEK, REMOVAL] = [/^(LRANGE|LINDEX|Z(REV)?RANGE\w*|XRANGE|XREAD)$/, /^(LREM|ZREM|XDEL|DEL|UNLINK)$/];
const PUSH = /^([LR]PUSH|[SXZ]ADD)$/;
/** Scripts keep these beside their queues. */
const FINISHED = /[:.](completed|failed|finished)\b/;
const NOTES_MAX = 100_000;

type Decision = ReturnType<QueueGuard['check']>;

export async function openQueueGuard(login: Login, context: QueueContext): Promise<QueueGuard> {
  const guard = new RedisQueueGuard(login, context);
  await guard.open(String(Number(login.database) || 0));
  return guard;
}

class RedisQueueGuard implements QueueGuard {
  #login: Login;
  readonly #context: QueueContext;
  readonly #databases = new Map<string, RedisQueues | Error | Promise<void>>();
  /** What the service has done, as `VERB DATABASE NAME`. */
  readonly #notes = new Set<string>();
  readonly #retried = new WeakSet<Request>();
  #isClosed = false;

  constructor(login: Login, context: QueueContext) {
    this.#login = login;
    this.#context = context;
  }

  open(database: string): Promise<void> {
    const opening = RedisQueues.open({ ...this.#login, database })
      .catch((error: Error) => error)
      .then((queues) => {
        this.#databases.set(database, queues);
        if (this.#isClosed) this.close();
      });
    this.#databases.set(database, opening);
    return opening;
  }

  check(request: Request): Decision {
    const [name = '', ...args] = argumentsOf(request);
    const command = name.toUpperCase();
    if (request.role === 'session') return void this.#learnLogin(command, args);
    const { database = '0' } = request;
    const queues = this.#databases.get(database) ?? this.open(database);
    if (queues instanceof Promise) return queues.then(() => this.check(request));
    if (/^(EVAL|EVALSHA|FCALL)$/.test(command)) return this.#checkScript(request, command, args, queues);
    const take = takeOf(command, args) ?? this.#takeInSteps(request, command, args);
    if (take === undefined) return undefined;
    if (queues instanceof Error) return this.#retryOrRefuse(request, queues);
    const keys = take.keys.filter((key) => this.#mayBeUsers(queues, database, key));
    return keys.length === 0 ? undefined : this.#checkTake(request, take, keys, queues);
  }

  close(): void {
    this.#isClosed = true;
    for (const queues of this.#databases.values()) if (queues instanceof RedisQueues) queues.close();
  }

  /** If mqlab has no login that works, it looks at the queues with that of the service. */
  #learnLogin(command: string, args: readonly string[]): void {
    const given = command === 'AUTH' ? args : command === 'HELLO' && /^auth$/i.test(args[1] ?? '') && args.slice(2, 4);
    if (!given) return;
    const [password, user] = given.map((each) => Buffer.from(each, 'latin1').toString()).reverse();
    for (const [database, queues] of this.#databases) {
      if (!(queues instanceof Error)) continue;
      this.#login = { ...this.#login, user, password };
      this.#databases.delete(database);
    }
  }

  #takeInSteps(
    { database = '0', text, targets }: Request,
    command: string,
    [key = '']: readonly string[],
  ): Take | undefined {
    const isIdle = !this.#context.hasBegun();
    if (PUSH.test(command)) this.#note(`filled ${database} ${key}`);
    if (isIdle && PEEK.test(command)) for (const each of targets) this.#note(`peeked ${database} ${each}`);
    const isRemoval = REMOVAL.test(command) && this.#notes.has(`peeked ${database} ${targets[0]}`);
    const isTake = isRemoval ? !this.#context.hasId(text) : isIdle && command === 'SPOP';
    return isTake ? { keys: [key] } : undefined;
  }

  async #checkTake(request: Request, take: Take, keys: readonly string[], queues: RedisQueues): NonNullable<Decision> {
    const context = this.#context;
    const occupied = await this.#firstOccupied(queues, keys, take.group);
    if (occupied !== undefined || context.hasBegun()) return occupied;
    context.onPoll();
    // The substitute needs Redis 6, like the listing.
    if (take.blockMs === undefined || keys.length < take.keys.length || queues.existing === undefined) return undefined;
    await context.untilBegun(take.blockMs);
    if (context.hasBegun()) return this.check(request);
    return void substitutes.set(request, timeoutFor(keys[0]!));
  }

  #checkScript(request: Request, command: string, args: readonly string[], queues: RedisQueues | Error): Decision {
    const context = this.#context;
    const { database = '0', role, text } = request;
    const [script = '', count, ...given] = args;
    // A worker cannot know the id of a task before it has taken it.
    if (role === 'read' || context.hasId(text)) return undefined;
    const isIdle = !context.hasBegun();
    const declared = given.slice(0, Number(count));
    const source = sourceOfCall(command, script);
    // Only the server has that source. If messages cause the calls, a sorted set is most likely a rate limit.
    if (source === undefined && isIdle) this.#note(`ran ${database} ${script}`);
    const guessed = this.#notes.has(`ran ${database} ${script}`) ? QUEUE_TYPES : ['list'];
    const types = source === undefined ? guessed : typesTakenBy(source);
    if (types.length === 0) {
      for (const key of declared) this.#note(`filled ${database} ${key}`);
      return undefined;
    }
    if (queues instanceof Error) return this.#retryOrRefuse(request, queues);
    if (queues.listingError !== undefined) return Promise.reject(queues.listingError);
    if (queues.existing === undefined)
      context.onGap('the service runs scripts, and mqlab cannot list the keys that they may reach');
    const names = [...given, ...Array.from(source?.matchAll(/["']([^"'\s]+)["']/g) ?? [], ([, each]) => each!)];
    const isBlind = source === undefined && declared.length === 0 && isIdle;
    const reached = (listing: ReadonlyMap<string, string> | undefined): string[] =>
      [...(listing ?? [])]
        .filter(([key, type]) => types.includes(type) && !FINISHED.test(key) && (isBlind || reaches(names, key)))
        .flatMap(([key]) => (this.#mayBeUsers(queues, database, key) ? key : []));
    const keys = queues.existing === undefined && isIdle ? declared : reached(queues.existing);
    if (!isIdle) return keys.length === 0 ? undefined : this.#firstOccupied(queues, keys);
    if (source !== undefined) context.onPoll();
    return queues.currentLists().then((lists) => this.#firstOccupied(queues, [...reached(lists), ...keys]));
  }

  /** The server may have started since the error, so each request gets one new connection. */
  #retryOrRefuse(request: Request, error: Error): Decision {
    this.#databases.delete(request.database ?? '0');
    if (this.#retried.has(request)) return Promise.reject(error);
    this.#retried.add(request);
    return this.check(request);
  }

  #mayBeUsers({ existing }: RedisQueues, database: string, key: string): boolean {
    if (this.#context.isTestData(nameOfKey(key))) return false;
    if (existing?.has(key)) return true;
    return (existing === undefined || !this.#context.hasBegun()) && !this.#notes.has(`filled ${database} ${key}`);
  }

  async #firstOccupied(queues: RedisQueues, keys: readonly string[], group?: string): NonNullable<Decision> {
    for (const key of keys)
      if (!(await queues.waitingIn(key, group)).every((each) => this.#context.hasId(each))) return nameOfKey(key);
    return undefined;
  }

  #note(note: string): void {
    if (this.#notes.size < NOTES_MAX) this.#notes.add(note);
  }
}
