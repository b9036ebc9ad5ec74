/** Chooses the messages of a story. Most only repeat that nothing has changed. */
import type { Failure } from '../grade/run.ts';
import { SINCE } from '../host/stages.ts';
import type { Happening } from '../sim/timeline.ts';

type Message = Happening & { readonly kind: 'message' };

const textOf = ({ from, node, body }: Pick<Message, 'from' | 'node' | 'body'>): string =>
  `${from} ${node} ${JSON.stringify(body)}`;

/** The messages that decide a truncation or its absence, those that came late, and one that broke the program. */
export function decisiveMessages({ timeline, plan, reason }: Failure): Set<Happening> {
  const messages = timeline.filter((step) => step.kind === 'message');
  const late = messages.filter(({ lateFrom, isDelayed, hasEffect }) => isDelayed || (lateFrom && hasEffect));
  const failed = timeline.findLast((step) => step.kind === 'call' || step.kind === 'acknowledge')?.node;
  const decisive = [
    ...new Map(late.toReversed().map((each) => [textOf(each), each])).values(),
    ...(reason instanceof Error && reason.event === 'message' ? messages.slice(-1) : []),
    ...(plan.stage >= SINCE.epochs ? [...truncations(timeline, failed), ...reconciliations(timeline, failed)] : []),
  ];
  return new Set(decisive);
}

/** Each message that made the node that failed truncate or delete, and the one to which it responded. */
function* truncations(timeline: readonly Happening[], failed: string | undefined): Generator<Message> {
  const lastOfLink = new Map<string, Message>();
  for (const step of timeline) {
    if (step.kind !== 'message') continue;
    lastOfLink.set(`${step.from} ${step.node}`, step);
    if (!step.hasDiscarded || (step.node !== failed && step.lateFrom === undefined)) continue;
    yield step;
    const request = lastOfLink.get(`${step.node} ${step.from}`);
    if (request !== undefined && step.lateFrom === undefined) yield request;
  }
}

/**
 * The first exchange between each new leader and the node that failed, if a batch was unacknowledged at the election.
 * That is where the two compare their logs.
 */
function* reconciliations(timeline: readonly Happening[], failed: string | undefined): Generator<Message> {
  const open = new Set<string | undefined>();
  let links: string[] = [];
  for (const step of timeline) {
    if (step.kind === 'produce') open.add(step.records?.[0]);
    if (step.kind === 'acknowledge' && step.reply.error === undefined) open.delete(step.records?.[0]);
    if (step.kind === 'role') links = open.size === 0 ? [] : [`${step.leader} ${failed}`, `${failed} ${step.leader}`];
    if (step.kind !== 'message' || step.lateFrom !== undefined || !links.includes(`${step.from} ${step.node}`))
      continue;
    links = links.filter((link) => link !== `${step.from} ${step.node}`);
    yield step;
  }
}

/** Tells of each message that the network took whether it arrives later. */
export function withFate(step: Happening, timeline: readonly Happening[]): Happening {
  if (step.kind !== 'hold') return step;
  return {
    ...step,
    arrives: timeline.some((each) => each.kind === 'message' && each.isDelayed && textOf(each) === textOf(step)),
  };
}
