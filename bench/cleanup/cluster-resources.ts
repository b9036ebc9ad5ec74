/**
 * The topics, groups and transactional ids of one run on a Kafka cluster that mqlab may not own.
 *
 * Invariants:
 * - Names start with `prefix`, which is unique to this object.
 * - A name is recorded before the request that creates it is sent, because the response can be lost.
 * - Only recorded names are deleted. A topic that already existed is never recorded.
 */
import { randomBytes } from 'node:crypto';
import { commandSecurity } from '@mqlab/core/cli/kit/command-ports.ts';
import { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { securedPorts } from '@mqlab/core/client/client-security.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { CreateTopics } from '@mqlab/core/protocol/messages/19-create-topics.ts';
import { type RegisteredCleanup, registerCleanup } from './cleanups.ts';
import { abortTransaction, deleteGroup, deleteTopics, listedTopics } from './remove-resources.ts';
import { shellWord } from './shell-word.ts';
import { TOPIC_PREFIX_DEFAULT } from './topic-prefix.ts';

export interface ClusterAccess {
  readonly bootstrap: string;
  /** The file of `--command-config`. */
  readonly commandConfig?: string | undefined;
  /** Security settings, in place of those in `commandConfig`. */
  readonly security?: Readonly<Record<string, string>>;
  readonly topicPrefix?: string | undefined;
  readonly clientId?: string;
}

export interface TopicToCreate {
  /** With the prefix. */
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

interface CreationResponse {
  readonly topics: readonly { readonly name: string; readonly errorCode: number }[];
}

const RUN_ID_BYTES = 6;
const CALL_MS_MAX = 30_000;
const REQUEST_MS_MAX = 15_000;
const TOPICS_PER_REQUEST = 100;
/** A request that was in flight can create a topic again after it was deleted. */
const ROUNDS_MAX = 3;
const NAMES_SHOWN_MAX = 20;

export function connectTo(access: ClusterAccess): AdminCalls {
  const { bootstrap, clientId, commandConfig, security = commandSecurity(commandConfig) } = access;
  return new AdminCalls(securedPorts(realPorts(), security), {
    'bootstrap.servers': bootstrap,
    ...(clientId !== undefined && { 'client.id': clientId }),
    'default.api.timeout.ms': CALL_MS_MAX,
    'request.timeout.ms': REQUEST_MS_MAX,
  });
}

export class ClusterResources {
  /** The user's prefix, followed by a random id. */
  readonly prefix: string;
  readonly #access: ClusterAccess;
  readonly #topics = new Set<string>();
  readonly #groups = new Set<string>();
  readonly #transactionalIds = new Set<string>();
  readonly #creating = new Set<Promise<unknown>>();
  readonly #cleanup: RegisteredCleanup;
  #isRemoving = false;

  constructor(access: ClusterAccess) {
    this.#access = access;
    this.prefix = `${access.topicPrefix ?? TOPIC_PREFIX_DEFAULT}${randomBytes(RUN_ID_BYTES).toString('hex')}-`;
    this.#cleanup = registerCleanup({ run: () => this.#remove(), leftovers: () => this.#leftovers() });
  }

  /** @throws If a topic already exists. That topic is left alone. */
  async createTopics(topics: readonly TopicToCreate[]): Promise<void> {
    const calls = connectTo(this.#access);
    const missing = new Map(topics.map((topic) => [topic.name, topic]));
    const create = async (): Promise<void> => {
      const request = {
        topics: [...missing.values()].map(({ name, partitions, replicationFactor, configs = {} }) => ({
          name,
          numPartitions: partitions,
          replicationFactor,
          assignments: [],
          configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
        })),
        timeoutMs: REQUEST_MS_MAX,
        validateOnly: false,
      };
      const response = await this.trackCreation([...missing.keys()], () => calls.atController(CreateTopics, request));
      for (const { name, errorCode } of response.topics) if (errorCode === ErrorCode.NONE) missing.delete(name);
      for (const each of response.topics) calls.check(each.errorCode, `topic ${each.name}`, each.errorMessage);
    };
    await calls.retrying('create topics', create).finally(() => calls.close());
  }

  /** Records the topics of a CreateTopics request that `send` sends. */
  async trackCreation<Response extends CreationResponse>(
    names: readonly string[],
    send: () => Promise<Response>,
  ): Promise<Response> {
    if (this.#isRemoving) throw new Error('Cannot create topics: the run is being cleaned up');
    const added = new Set(names.filter((name) => !this.#topics.has(name)));
    for (const name of added) this.#topics.add(name);
    const creating = send().then((response) => {
      for (const { name, errorCode } of response.topics) {
        const mayBeCreated = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REQUEST_TIMED_OUT;
        if (!mayBeCreated && added.has(name)) this.#topics.delete(name);
      }
      return response;
    });
    this.#creating.add(creating);
    return creating.finally(() => this.#creating.delete(creating));
  }

  trackGroup(groupId: string): void {
    this.#groups.add(groupId);
  }

  trackTransactionalId(transactionalId: string): void {
    this.#transactionalIds.add(transactionalId);
  }

  /** Aborts open transactions, then deletes the groups and the topics. Stop the clients first. */
  remove(): Promise<void> {
    return this.#cleanup.run();
  }

  /** Leaves everything on the cluster. The caller is responsible for it. */
  keep(): void {
    this.#cleanup.cancel();
  }

  async #remove(): Promise<void> {
    this.#isRemoving = true;
    await Promise.allSettled(this.#creating);
    const calls = connectTo(this.#access);
    const errors: Error[] = [];
    const removeEach = (names: Set<string>, remove: (calls: AdminCalls, name: string) => Promise<void>) =>
      Promise.all(
        [...names].map((name) =>
          remove(calls, name).then(
            () => names.delete(name),
            (error: Error) => errors.push(error),
          ),
        ),
      );
    try {
      if (this.#leftovers() === null) return;
      // If the cluster is unreachable, fail after one timeout instead of one per step.
      await calls.retrying('describe cluster', () => calls.describeCluster());
      // An open transaction can hold offsets of a group, so transactions go first.
      await removeEach(this.#transactionalIds, abortTransaction);
      await removeEach(this.#groups, deleteGroup);
      await this.#removeTopics(calls);
    } catch (error) {
      errors.push(error as Error);
    } finally {
      calls.close();
    }
    const [first] = errors;
    if (first !== undefined) {
      throw new Error(`Cleanup failed on ${this.#access.bootstrap}: ${first.message}`, { cause: first });
    }
  }

  async #removeTopics(calls: AdminCalls): Promise<void> {
    const all = [...this.#topics];
    for (let round = 0; round < ROUNDS_MAX && this.#topics.size > 0; round++) {
      const names = [...this.#topics];
      for (let at = 0; at < names.length; at += TOPICS_PER_REQUEST) {
        await deleteTopics(calls, names.slice(at, at + TOPICS_PER_REQUEST), (name) => this.#topics.delete(name));
      }
      for (const name of await listedTopics(calls, all)) this.#topics.add(name);
    }
    if (this.#topics.size > 0) throw new Error('the brokers still list topics that were deleted');
  }

  #leftovers(): string | null {
    const { bootstrap, commandConfig } = this.#access;
    const config = commandConfig === undefined ? '' : ` --command-config ${shellWord(commandConfig)}`;
    const mqlab = (command: string): string =>
      `  npx mqlab ${command} --bootstrap-server ${shellWord(bootstrap)}${config}`;
    const topics = [...this.#topics];
    const more = topics.length > NAMES_SHOWN_MAX ? ` and ${topics.length - NAMES_SHOWN_MAX} more` : '';
    const literal = (name: string): string => name.replaceAll('.', '\\.');
    const pattern = more === '' ? topics.map(literal).join('|') : `${literal(this.prefix)}.*`;
    const lines = [
      ...[...this.#transactionalIds].flatMap((id) => [
        `Transactional id ${id} may have an open transaction. It aborts on timeout, or with:`,
        `${mqlab('transactions')} forceTerminateTransaction --transactionalId ${shellWord(id)}`,
      ]),
      ...[...this.#groups].flatMap((id) => [`Group ${id}:`, `${mqlab('groups')} --delete --group ${shellWord(id)}`]),
      ...(topics.length === 0
        ? []
        : [
            `Topics ${topics.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}:`,
            `${mqlab('topics')} --delete --topic ${shellWord(pattern)}`,
          ]),
    ];
    return lines.length === 0 ? null : [`These may be left on ${bootstrap}.`, ...lines].join('\n');
  }
}
