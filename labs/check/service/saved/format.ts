/** The history file that is saved beside a report. `labs/docs/check-history.md` describes it. */
import * as v from 'valibot';
import type { History } from '../judge/history.ts';
import { type AcceptResult, CheckSetupError, type Violation, type Warning } from '../result.ts';

const FAMILY = 'mqlab.check-history/';
export const SCHEMA = `${FAMILY}1`;

export interface SavedRun {
  /** For a run that the report shows: what was looked for in its repeats, and what they gave. */
  readonly repeats?: Pick<Violation, 'kind' | 'reproduced' | 'attempts'> & { readonly isLasting?: boolean | undefined };
  readonly events: History;
}

export interface SavedHistory {
  readonly schema: string;
  readonly service: string;
  /** The name that selects the advice. */
  readonly client: string | null;
  readonly isStrict?: boolean;
  /** Why the search ended early, or covered too little. */
  readonly gap: string | null;
  /** Those that no single run shows. */
  readonly warnings: readonly Warning[];
  /** For display. Each run records what was accepted in it. */
  readonly accepted?: readonly AcceptResult[];
  readonly runs: readonly SavedRun[];
}

const EVENT = v.variant('type', [
  v.looseObject({
    type: v.literal('read'),
    atMs: v.number(),
    messages: v.array(v.looseObject({ id: v.string(), seenAtMs: v.number(), isAcknowledged: v.boolean() })),
    effects: v.array(v.looseObject({ kind: v.picklist(['keyed', 'value', 'total']), guarantee: v.string() })),
    service: v.looseObject({ readyAtMs: v.number() }),
  }),
  v.looseObject({ type: v.pipe(v.string(), v.notValue('read')), process: v.string(), atMs: v.number() }),
]);
const EVENTS = v.pipe(
  v.array(EVENT),
  v.check(
    (events) => ['read', 'scenario'].every((type) => events.some((each) => each.type === type)),
    'Expected a read and a scenario',
  ),
);
const REPEATS = v.looseObject({ kind: v.string(), reproduced: v.number(), attempts: v.number() });
const FILE = v.looseObject({
  service: v.string(),
  client: v.nullable(v.string()),
  gap: v.nullable(v.string()),
  warnings: v.array(v.looseObject({ kind: v.string(), text: v.string(), fix: v.string() })),
  accepted: v.optional(v.array(v.looseObject({ kind: v.string(), reason: v.string(), status: v.string() }))),
  runs: v.array(v.looseObject({ repeats: v.optional(REPEATS), events: EVENTS })),
});

/** JSON with one event per line. */
export function historyText({ runs, ...head }: SavedHistory): string {
  const withList = (fields: object, name: string, items: readonly string[]): string =>
    `${JSON.stringify({ ...fields, [name]: [] }).slice(0, -2)}\n${items.join(',\n')}\n]}`;
  const texts = runs.map(({ events, ...run }) =>
    withList(
      run,
      'events',
      events.map((each) => JSON.stringify(each)),
    ),
  );
  return `${withList(head, 'runs', texts)}\n`;
}

/** @throws CheckSetupError if the text is not a history that this version can read. */
export function parseHistory(text: string, name: string): SavedHistory {
  let data: { readonly schema?: unknown } | null = null;
  try {
    data = JSON.parse(text.replace(/^\ufeff/, ''));
  } catch {
    if (text.includes(`"${FAMILY}`)) throw new CheckSetupError(`${name} is damaged: it is not complete JSON.`);
  }
  if (typeof data?.schema !== 'string' || !data.schema.startsWith(FAMILY))
    throw new CheckSetupError(
      `${name} is not a history. mqlab check saves one beside its report, as check-history.json.`,
    );
  if (data.schema !== SCHEMA)
    throw new CheckSetupError(
      `${name} has the format ${data.schema}, and this version reads ${SCHEMA}. Upgrade mqlab.`,
    );
  const [issue] = v.safeParse(FILE, data, { abortEarly: true }).issues ?? [];
  if (issue !== undefined) throw new CheckSetupError(`${name} is damaged at ${v.getDotPath(issue)}: ${issue.message}.`);
  return data as SavedHistory;
}
