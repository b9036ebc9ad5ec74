/** Completes the history of a run with its messages and their effects, and applies the labs' checkers to it. */
import { applyChecks } from '../../../kit/checkers/check.ts';
import { effectCount } from '../../../kit/checkers/effect-count.ts';
import type { CheckerName, Finding } from '../../../kit/checkers/finding.ts';
import { keyOrder } from '../../../kit/checkers/key-order.ts';
import { liveness } from '../../../kit/checkers/liveness.ts';
import { type History, Recorder } from '../../../kit/history/history.ts';
import type { ViolationKind } from '../result.ts';
import type { Message } from '../rig/messages.ts';
import type { Rig } from '../rig/rig.ts';
import type { Reading } from './readings.ts';
import type { Settled } from './settle.ts';

/** The name of the input in a history of `--send`, which has no topic. */
const SENT = 'sent';
const FINDINGS_MAX = 10_000;

/** Most severe first. */
const KINDS: readonly (readonly [CheckerName, ViolationKind])[] = [
  ['EFFECT-LOSS', 'lost'],
  ['LIVENESS', 'stuck'],
  ['EFFECT-DUPLICATE', 'duplicated'],
  ['KEY-ORDER', 'reordered'],
];

export interface Sighting {
  readonly kind: ViolationKind;
  readonly ids: readonly string[];
  readonly history: History;
  /** The one that the story is about. */
  readonly finding: Finding;
}

/** Judges `messages`, which may include those of earlier runs. Returns one sighting per kind. */
export function judge(rig: Rig, messages: readonly Message[], settled: Settled, lastId?: string): Sighting[] {
  const { expect, ordered, send, topic } = rig.settings;
  const checks = [effectCount({ topics: [send === undefined ? topic! : SENT] }), keyOrder];
  if (settled.stuck.length > 0) checks.push(liveness({ drainMsMax: 0 }));
  const isPromised = (kind: ViolationKind): boolean =>
    kind === 'reordered' ? ordered === true : kind !== 'duplicated' || expect !== 'at-least-once';
  const sightings = [...settled.readings.values()].flatMap((reading) => {
    const history = historyOf(rig, messages, reading, settled);
    const results = applyChecks(checks, history, FINDINGS_MAX);
    return KINDS.filter(([, kind]) => isPromised(kind)).flatMap(([name, kind]): Sighting[] => {
      const findings = results.find(({ checker }) => checker === name)?.findings ?? [];
      const all = kind === 'stuck' ? settled.stuck.map(({ id }) => id) : findings.flatMap(({ values }) => values);
      // A commit alone does not prove a loss, because the effect may still come.
      const ids = [
        ...new Set(kind === 'lost' ? all.filter((id) => settled.skipped.some((each) => each.id === id)) : all),
      ];
      if (ids.length === 0) return [];
      if (kind === 'stuck') return [{ kind, ids, history, finding: { ...findings[0]!, values: ids.slice(0, 1) } }];
      const about = ids.find((id) => id === lastId) ?? ids[0]!;
      return [{ kind, ids, history, finding: findings.find(({ values }) => values.includes(about))! }];
    });
  });
  return KINDS.flatMap(([, kind]) => sightings.find((each) => each.kind === kind) ?? []);
}

function historyOf(rig: Rig, messages: readonly Message[], reading: Reading, settled: Settled): History {
  const { conversation, settings } = rig;
  const isSend = settings.send !== undefined;
  const history = new Recorder(() => 0);
  /** Order is defined only within a partition of the output. */
  const keyOf = (message: Message): string => {
    const [first] = reading.get(message) ?? [];
    return `${isSend ? (first?.key ?? '') : message.key} ${first?.partition}`;
  };
  messages.forEach((message, at) => {
    for (const place of isSend ? [{ partition: 0, offset: at }] : message.places) {
      const data = { type: 'send', topic: isSend ? SENT : settings.topic!, ...place, value: message.id } as const;
      // A message without an acknowledgement may take effect at any later time.
      history.note('mqlab', { ...data, key: message.isAcknowledged ? keyOf(message) : null });
    }
  });
  for (const { process, data } of conversation.history.operations) history.note(process, data);
  const effects = messages.flatMap((message) =>
    (reading.get(message) ?? []).map(({ position }) => ({ message, position })),
  );
  for (const { message } of effects.sort((a, b) => a.position - b.position)) {
    history.note('effects', { type: 'effect', key: message.key, value: message.id, generation: -1 });
  }
  history.note('mqlab', { type: 'heal' });
  if (settled.stuck.length === 0) history.note('mqlab', { type: 'drained' });
  return history;
}
