/**
 * The JSON form of a fault rule, and its validation.
 *
 * Invariant: no export has a type from valibot. The package bundles valibot, so users do not have its declarations.
 */
import * as v from 'valibot';
import { ERRORS, type ErrorName } from '../protocol/errors.ts';
import { nearestName } from '../support/spelling.ts';
import { CLIENT_APIS } from './client-apis.ts';
import { canName } from './request-subjects.ts';

const DELAY_MS_MAX = 600_000;
export const ACTIONS = ['error', 'delay', 'hold', 'drop-request', 'drop-response', 'disconnect'] as const;

const INT32_MAX = 0x7fff_ffff;
const NAME_LENGTH_MAX = 1000;
const SIMILAR_PREFIX_LENGTH = 8;
const FAILURES = ERRORS.filter(({ code }) => code !== 0);

function integer(min: number, max = INT32_MAX, expected = `an integer from ${min} to ${max}`) {
  return v.pipe(v.number(expected), v.integer(expected), v.minValue(min, expected), v.maxValue(max, expected));
}

const NAME = `a string of 1 to ${NAME_LENGTH_MAX} characters`;
const name = v.pipe(v.string(NAME), v.minLength(1, NAME), v.maxLength(NAME_LENGTH_MAX, NAME));
const API_NAMES = CLIENT_APIS.map((api) => api.name);
const TIMES = 'a positive integer or "always"';
const ERROR = 'the name or code of a Kafka error other than NONE, such as "NOT_LEADER_OR_FOLLOWER" or 6';

const common = {
  api: v.optional(v.picklist(API_NAMES, `one of ${API_NAMES.join(', ')}`)),
  topic: v.optional(name),
  partition: v.optional(integer(0)),
  group: v.optional(name),
  transactionalId: v.optional(name),
  clientId: v.optional(name),
  broker: v.optional(integer(0)),
  skip: v.optional(integer(0), 0),
  times: v.optional(v.union([integer(1, INT32_MAX, TIMES), v.literal('always')], TIMES), 1),
};

const error = v.pipe(
  v.union([v.string(), v.number()], ERROR),
  v.transform((given) => FAILURES.find((each) => each.name === given || each.code === given)?.name ?? given),
  v.picklist(
    FAILURES.map((each): ErrorName => each.name),
    ERROR,
  ),
);

const RuleSchema = v.variant(
  'action',
  [
    v.strictObject({ ...common, action: v.literal('error'), error }),
    v.strictObject({ ...common, action: v.literal('delay'), ms: integer(1, DELAY_MS_MAX) }),
    v.strictObject({ ...common, action: v.literal('hold') }),
    v.strictObject({ ...common, action: v.literal('drop-request') }),
    v.strictObject({
      ...common,
      action: v.literal('drop-response'),
      close: v.optional(v.boolean('true or false'), true),
    }),
    v.strictObject({ ...common, action: v.literal('disconnect') }),
  ],
  `one of ${ACTIONS.join(', ')}`,
);

/** The fields of all actions together. */
export const RULE_FIELDS: readonly string[] = [
  ...new Set(RuleSchema.options.flatMap(({ entries }) => Object.keys(entries))),
];

interface Matchers<Broker = number> {
  /** The name of a Kafka API, such as `Produce`. */
  api?: string | undefined;
  topic?: string | undefined;
  partition?: number | undefined;
  group?: string | undefined;
  transactionalId?: string | undefined;
  clientId?: string | undefined;
  /** The ID of the broker that receives the request. */
  broker?: Broker | undefined;
}

type PlainAction =
  { action: 'delay'; ms: number } | { action: 'hold' } | { action: 'drop-request' } | { action: 'disconnect' };

/**
 * A rule as users write it. A request matches if it satisfies every matcher that is present. The first `skip` matches
 * pass, and the action applies to the next `times`.
 *
 * | Action | Is the request processed? | The client sees |
 * |---|---|---|
 * | `error` | only for the topics, partitions or groups that do not match | the error code `error` |
 * | `delay` | after `ms`, even if the client has disconnected | a late response |
 * | `hold` | when it is released, unless the client has disconnected | a late response |
 * | `drop-request` | no | no further response on that connection |
 * | `drop-response` | yes | a closed connection, or with `close: false` no further response on it |
 * | `disconnect` | no | a closed connection |
 */
export type RuleInput<Broker = number> = Matchers<Broker> & {
  skip?: number | undefined;
  times?: number | 'always' | undefined;
} & (
    | PlainAction
    | { action: 'error'; error: string | number }
    | { action: 'drop-response'; close?: boolean | undefined }
  );

/** A valid rule with its defaults filled in. It is plain JSON, and `error` is always a name. */
export type Rule = Matchers & { skip: number; times: number | 'always' } & (
    | PlainAction
    | { action: 'error'; error: ErrorName }
    | { action: 'drop-response'; close: boolean }
  );

export class RuleError extends Error {
  /** The field at fault, or null if the rule is invalid as a whole. */
  readonly field: string | null;

  constructor(field: string | null, message: string) {
    super(message);
    this.name = 'RuleError';
    this.field = field;
  }
}

/**
 * Validates a rule.
 *
 * @param json The parsed JSON of the rule.
 * @throws RuleError that names the field and its allowed values, also for a rule that could never match.
 * @example
 * parseRule({ api: 'OffsetCommit', group: 'billing', action: 'error', error: 'COORDINATOR_NOT_AVAILABLE' });
 */
export function parseRule(json: unknown): Rule {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new RuleError(null, 'A rule must be a JSON object, such as {"api":"Produce","action":"drop-response"}');
  }
  const result = v.safeParse(RuleSchema, json, { abortEarly: true });
  if (!result.success) throw errorFor(result.issues[0], json as Record<string, unknown>);
  const rule = result.output;
  const api = CLIENT_APIS.find((each) => each.name === rule.api);
  for (const field of ['topic', 'partition', 'group', 'transactionalId'] as const) {
    if (api === undefined || rule[field] === undefined || canName(api, field)) continue;
    throw new RuleError(field, `"${field}" can never match, because ${api.name} requests do not contain one`);
  }
  return rule;
}

function errorFor(issue: v.BaseIssue<unknown>, json: Record<string, unknown>): RuleError {
  const field = String(issue.path?.[0]?.key);
  if (issue.type !== 'strict_object') {
    const given = json[field] === undefined ? 'it is missing' : `got ${JSON.stringify(json[field]).slice(0, 100)}`;
    const hint = field === 'error' && typeof json.error === 'string' ? similarErrors(json.error) : '';
    return new RuleError(field, `"${field}" must be ${issue.message}; ${given}${hint}`);
  }
  const { entries } = RuleSchema.options.find((each) => each.entries.action.literal === json.action)!;
  if (Object.hasOwn(entries, field)) return new RuleError(field, `"${field}" is required for action "${json.action}"`);
  const allowed = Object.keys(entries).join(', ');
  return new RuleError(field, `Unknown field "${field}" for action "${json.action}"; the fields are ${allowed}`);
}

/** Suggests errors for a misspelled name, or for another client's name, such as NOT_LEADER_FOR_PARTITION. */
function similarErrors(given: string): string {
  const names = FAILURES.map((each) => each.name);
  const wanted = given.slice(0, 100).toUpperCase();
  const start = wanted.slice(0, SIMILAR_PREFIX_LENGTH);
  const nearest = nearestName(wanted, names);
  const similar = nearest === null ? names.filter((each) => start !== '' && each.startsWith(start)) : [nearest];
  if (similar.length > 0) return `. Did you mean ${similar.slice(0, 5).join(' or ')}?`;
  return '. The names are listed at https://kafka.apache.org/protocol#protocol_error_codes';
}
