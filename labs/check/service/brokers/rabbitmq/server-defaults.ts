/**
 * What RabbitMQ adds to a declaration: the default queue type, and the policies that match its name. A check has other
 * names or another server, so mqlab declares both as arguments.
 *
 * Invariants:
 * - Equal declarations get equal arguments, so that RabbitMQ accepts a repeated one.
 * - Whatever a matching policy sets is either applied, or named in a note.
 */

import { attempt } from '@mqlab/core/support/errors.ts';
import { encodeTable, entriesFor, entriesOf, type Table, tableOf } from './fields.ts';
import type { MethodOf } from './methods.ts';

type Arguments = Record<string, string | number>;
type Declaration = MethodOf<'queue.declare' | 'exchange.declare'>;

/** Of several values, the lowest applies. For the other keys, an argument takes precedence over a policy. */
const LIMITS = ['message-ttl', 'expires', 'max-length', 'max-length-bytes', 'delivery-limit'];
const QUEUE_KEYS = [...LIMITS, 'overflow', 'dead-letter-exchange', 'dead-letter-routing-key', 'dead-letter-strategy'];
const QUORUM_KEYS = ['delivery-limit', 'dead-letter-strategy'];
const ALTERNATE = 'alternate-exchange';
const TYPE = 'x-queue-type';

export interface Policy {
  readonly vhost?: string | undefined;
  readonly name: string;
  readonly pattern?: string | undefined;
  readonly 'apply-to': string;
  readonly priority: number;
  readonly definition: Table;
  readonly isOperator: boolean;
}

/** The part of `--definitions` that affects other declarations. */
interface Defined {
  readonly queueType: string | undefined;
  readonly queues: readonly { readonly name: string; readonly type?: string | undefined }[];
  readonly policies: readonly Policy[] | undefined;
}

interface Sources {
  /** The default of the user's virtual host. */
  readonly queueType?: string | undefined;
  readonly definitions?: Defined | undefined;
  /** Before RabbitMQ 4.0, a quorum queue has no delivery limit by default, and rejects a negative one. */
  readonly isBefore4?: boolean;
}

export class ServerDefaults {
  readonly notes = new Set<string>();
  readonly #queueType: string;
  readonly #definedTypes: ReadonlyMap<string, string | undefined>;
  /** The highest priority comes first. */
  readonly #policies: readonly (Policy & { readonly names: RegExp })[];
  readonly #isBefore4: boolean;

  constructor({ queueType, definitions, isBefore4 = false }: Sources = {}) {
    this.#queueType = [definitions?.queueType, queueType].find(isReplicated) ?? 'classic';
    this.#definedTypes = new Map(definitions?.queues.map(({ name, type }) => [name, type]));
    this.#isBefore4 = isBefore4;
    this.#policies = (definitions?.policies ?? [])
      .toSorted((a, b) => b.priority - a.priority)
      .flatMap((policy) => {
        const names = regExpOf(policy.pattern);
        if (names !== undefined) return { ...policy, names };
        this.notes.add(`The policy ${policy.name} does not apply, because mqlab cannot read its pattern.`);
        return [];
      });
  }

  /** Returns the same object if nothing is added. */
  complete(request: Declaration): Declaration {
    if (request.passive) return request;
    const given = tableOf(request.table);
    const added =
      request.name === 'exchange.declare'
        ? this.forExchange(request.exchange, given)
        : this.forQueue(request.queue, given, request.durable && !request.exclusive && !request.autoDelete);
    if (Object.keys(added).length === 0) return request;
    const kept = entriesOf(request.table).filter(([name]) => !Object.hasOwn(added, name));
    return { ...request, table: encodeTable([...kept, ...entriesFor(added)]) };
  }

  /**
   * The arguments to add or replace.
   * @param isLasting It is durable, and neither exclusive nor auto-delete. Any other queue is classic by default.
   */
  forQueue(name: string, given: Table, isLasting: boolean): Arguments {
    const known = given[TYPE] ?? (isLasting && name !== '' ? this.#definedTypes.get(name) : 'classic');
    const type = String(known ?? this.#queueType);
    if (known === undefined && isReplicated(type))
      this.notes.add(`The default queue type is ${type}, so a durable queue without x-queue-type has that type.`);
    const added: Arguments = isReplicated(type) && !(TYPE in given) ? { [TYPE]: type } : {};
    const isStream = type === 'stream';
    const kinds = ['queues', isStream ? 'streams' : `${type}_queues`];
    for (const [key, value] of this.#settingsOf(name || 'amq.gen-', kinds, isStream ? [] : QUEUE_KEYS)) {
      const own = added[`x-${key}`] ?? given[`x-${key}`];
      const isIgnored = type === 'quorum' ? value === 'reject-publish-dlx' : QUORUM_KEYS.includes(key);
      if (isIgnored || (this.#isBefore4 && Number(value) < 0)) continue;
      if (own === undefined || (LIMITS.includes(key) && limitOf(value) < limitOf(own))) added[`x-${key}`] = value;
    }
    // RabbitMQ ignores such a key in a policy, and rejects it as an argument.
    if (!('x-dead-letter-exchange' in { ...given, ...added })) delete added['x-dead-letter-routing-key'];
    return added;
  }

  forExchange(name: string, given: Table): Arguments {
    if (ALTERNATE in given) return {};
    // The arguments of a built-in exchange cannot be changed.
    return Object.fromEntries(this.#settingsOf(name, ['exchanges'], name.startsWith('amq.') ? [] : [ALTERNATE]));
  }

  /** At most one operator policy and one regular policy apply. */
  #settingsOf(name: string, kinds: readonly string[], keys: readonly string[]): [string, string | number][] {
    const matching = this.#policies.filter(
      (each) => ['all', ...kinds].includes(each['apply-to']) && each.names.test(name),
    );
    const ofOtherKind = kinds.includes('exchanges') ? QUEUE_KEYS : [ALTERNATE];
    return [true, false].flatMap((isOperator) => {
      const policy = matching.find((each) => each.isOperator === isOperator);
      if (policy === undefined) return [];
      const all = Object.entries(policy.definition).filter(([key]) => !ofOtherKind.includes(key));
      const applied = all.filter(
        ([key, value]) =>
          keys.includes(key) && (LIMITS.includes(key) ? Number.isSafeInteger(value) : typeof value === 'string'),
      );
      const note = (some: typeof all, verb: string): void => {
        if (some.length > 0)
          this.notes.add(`mqlab ${verb} ${some.map(([key]) => key).join(', ')} of the policy ${policy.name}.`);
      };
      note(applied, 'applies');
      note(
        all.filter((each) => !applied.includes(each)),
        'does not apply',
      );
      return applied as [string, string | number][];
    });
  }
}

function isReplicated(type: string | undefined): boolean {
  return type === 'quorum' || type === 'stream';
}

/** A negative limit is none. */
function limitOf(value: unknown): number {
  return Number(value) < 0 ? Infinity : Number(value);
}

/** RabbitMQ's patterns are PCRE. Unicode mode rejects the syntax that JavaScript would read differently. */
function regExpOf(pattern: string | undefined): RegExp | undefined {
  const source = pattern?.replace(/\\([^a-z\d])/giu, (_, sign: string) => `\\u{${sign.codePointAt(0)!.toString(16)}}`);
  return source === undefined ? undefined : attempt(() => new RegExp(source, 'u'));
}
