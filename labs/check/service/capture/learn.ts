/** The options of a check that follow from the two runs of a producer, and what to tell the user about them. */
import { titleOf } from '../broker-terms.ts';
import { frameworkNamed } from '../frameworks/list.ts';
import type { ServiceCheck } from '../options.ts';
import type { Rig } from '../rig/rig.ts';
import { type Draft, draftOf } from './draft.ts';
import type { Captured } from './producer.ts';
import { type Candidate, type Template, templateOf } from './template.ts';
import type { Traces } from './traces.ts';
import { trimmed, unwrapped } from './unwrap.ts';

export interface Observed {
  readonly rig: Rig;
  readonly first: Captured;
  readonly second: Captured;
  /** The `{id}` of the first run. */
  readonly givenId: string;
  readonly traces: Traces;
  readonly partitions: Pick<ServiceCheck, 'partitions'> | undefined;
}

interface Learned {
  readonly options: ServiceCheck;
  readonly found: readonly string[];
  readonly edits: readonly string[];
  /** That of the producer's first message, unless it may be a secret. */
  readonly id: string | undefined;
  /** The tables that got the ids of the producer's messages. */
  readonly written: readonly string[];
}

const CANDIDATES_SHOWN = 6;

/**
 * @param idPath The field that must be the id.
 * @throws CaptureError
 */
export function learn(
  { rig, first, second, givenId, traces, partitions }: Observed,
  idPath?: readonly string[],
): Learned {
  const { settings, conversation } = rig;
  const { destination, publication, others } = first;
  const notes = [...publication.notes];
  const decode = settings.schema === undefined ? undefined : conversation.decode;
  const drafts = [first, second].map((each) => draftOf(each.publication, notes, decode));
  const templateFor = ([a, b]: readonly (Draft | undefined)[]): Template | undefined =>
    a &&
    b &&
    templateOf(a, b, {
      subject: a.task ?? destination,
      givenId,
      idPath,
      effectsWith: traces.effectsWith,
      existed: traces.existed,
    });
  const tasks = drafts.map((each) => unwrapped(each, conversation.broker));
  const plain = drafts.map((each) => trimmed(each, rig.framework, conversation.broker));
  const { options: template, candidates, replaced } = templateFor(tasks) ?? templateFor(plain) ?? withoutId(plain[0]!);
  const { headers, ...options } = template;
  const hasOneKey = options.key !== undefined && !/\{(id|n|uuid\d*)\}/.test(options.key);
  if (hasOneKey)
    notes.push('The key is the same for every copy, so the check uses one partition, as the producer would.');
  if (others > 0)
    notes.push(
      `The command published ${others + 1} messages, and this is the first. For several steps of one entity, write a "sequence".`,
    );
  // Only `--task` ignores these by itself.
  const state = options.task === undefined ? frameworkNamed(rig.framework)?.state : undefined;
  return {
    options: {
      ...publication.routes.get(destination),
      ...(rig.supports('partitions') && (hasOneKey ? { partitions: 1 } : partitions)),
      ...options,
      ...(Object.keys(headers).length > 0 && { headers }),
      ...(state && { ignore: state }),
    },
    edits: candidates.length > 1 ? [choiceText(candidates)] : [],
    found: [
      `The producer's ${options.task ? `task ${options.task}` : 'message'} in the ${titleOf(destination)}. ${idText(candidates[0])}`,
      ...new Set(notes),
    ],
    id: replaced.slice(0, 1).find((id) => conversation.masker.known(id) === id),
    written: replaced.flatMap((value) => traces.tablesWith(value)),
  };
}

function withoutId(draft: Draft): Template {
  return { options: { ...draft, headers: { ...draft.headers, 'mqlab-id': '{id}' } }, candidates: [], replaced: [] };
}

function idText(candidate: Candidate | undefined): string {
  if (candidate === undefined)
    return 'It has no id, so mqlab adds a header and judges only counts and sums. To skip duplicates, the service would need an id from the producer.';
  const { name, varies, effects } = candidate;
  const reached =
    effects.length === 0
      ? 'no effect contains it, so mqlab judges counts and sums'
      : `it reached ${effects.join(', ')}`;
  return varies
    ? `Its id is in ${placeOf(name)}: it differed between the two runs, ${effects.length === 0 ? 'but' : 'and'} ${reached}.`
    : `Its id is probably in ${placeOf(name)}. It was the same in both runs, and ${reached}. mqlab gives it new values. If real messages share it, the service must not deduplicate by it.`;
}

function placeOf(name: string): string {
  return name.includes(' ') ? name : `the field "${name}"`;
}

function choiceText(candidates: readonly Candidate[]): string {
  const listed = candidates
    .slice(0, CANDIDATES_SHOWN)
    .map(({ name, effects }) => (effects.length === 0 ? name : `${name} (in ${effects.join(', ')})`));
  return `The id has several candidates: ${listed.join(', ')}. mqlab follows the first. To follow another, move {id} there.`;
}
