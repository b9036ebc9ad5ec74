/**
 * Maps the generations of Kafka's groups to those that the learner's program returned from `join`.
 *
 * Invariant: only a group's newest generation is ever joined. Nothing is stored: after a restart of the server, the
 * first commit that the coordinator accepts joins again.
 */
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import type { Reply, Request, Success } from '../host/protocol.ts';
import type { Backend } from './logs.ts';
import { MESSAGES } from './messages.ts';

/** The coordinator fences what has been forgotten. */
const GENERATIONS_MAX = 32;
const GROUPS_MAX = 10_000;

interface Generation {
  /** Kafka's, or -1 for commits from outside the group. */
  readonly id: number;
  joined?: Promise<Success<'join'> | number>;
}

export class Generations {
  readonly #backend: Backend;
  /** Newest first. */
  readonly #groups = new BoundedMap<string, readonly Generation[]>(GROUPS_MAX);

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  of(group: string): readonly Generation[] {
    return this.#groups.get(group) ?? [];
  }

  /** Makes `id` the newest generation. Returns the program's, or a Kafka error code. */
  join(group: string, id: number): Promise<Success<'join'> | number> {
    if (this.of(group)[0]?.id !== id) this.#groups.set(group, [{ id }, ...this.of(group)].slice(0, GENERATIONS_MAX));
    const newest = this.of(group)[0]!;
    return (newest.joined ??= groupRequest(this.#backend, { type: 'join', group }).then((result) => {
      if (typeof result === 'number') newest.joined = undefined;
      return result;
    }));
  }
}

/** Returns the program's reply, or a Kafka error code. */
export async function groupRequest<Of extends Extract<Request, { group: string }>>(
  { program, mapping, report }: Backend,
  request: Of,
): Promise<Success<Of['type']> | number> {
  await mapping.saved;
  const reply: Reply<Of['type']> | null = await program.request(request);
  if (reply === null) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  if (reply.error === undefined) return reply as Success<Of['type']>;
  if (reply.error === 'ILLEGAL_GENERATION' && request.type === 'commit') return ErrorCode.ILLEGAL_GENERATION;
  report(MESSAGES.badReply(request, reply));
  return ErrorCode.UNKNOWN_SERVER_ERROR;
}
