/** Chooses the messages of a story. Most only repeat that nothing has changed. */
import type { Failure } from '../grade/run.ts';
import { SINCE } from '../host/stages.ts';
import type { Happening } from '../sim/timeline.ts';

type Message = Happening & { readonly kind: 'message' };

const textOf = ({ from, node, body }: Pick<Message, 'from' | 'node' | 'body'>): string =>
  `${from} ${node} ${JSON.stringify(body)}`;

/** The messages behind a truncation or its absence, an early promise, a stall or an exception, and the late ones. */
export function decisiveMessages({ timeline, plan, reason, kind }: Failure): Set<Happening> {
  const messages = timeline.filter((step) => step.kind === 'message');
  const late = messages.filter(({ lateFrom, isDelayed, hasEffect }) => isDelayed || (lateFrom && hasEffect));
  const failed = timeline.findLast((step) => step.kind === 'call' || step.kind === 'acknowledge')?.node;
  const decisive = [
    ...new Map(late.toReversed().map((each) => [textOf(each), each])).values(),
    ...(reason instanceof Error && reason.event === 'message' ? messages.slice(-1) : []),
    ...(kind === 'premature' || kind === 'lost'
      ? confirmations(timeline, 'records' in reason ? reason.records?.[0] : undefined)
      : []),
    ...(kind === 'no-reply'
      ? lastOfEachLink(timeline.slice(timeline.findLastIndex((step) => step.kind === 'role')))
      : []),
    ...(plan.stage >= SINCE.epochs ? [...truncations(timeline, failed), ...reconciliations(timeline, failed)] : []),
  ];
  return new Set(decisive);
}

/** Of a message that was repeated, the first. */
function lastOfEachLink(steps: readonly Happening[]): Message[] {
  const last = new Map<string, Message>();
  for (const step of steps.filter((each) => each.kind === 'message')) {
    const known = last.get(`${step.from} ${step.node}`);
    if (known === undefined || textOf(known) !== textOf(step)) last.set(`${step.from} ${step.node}`, step);
  }
  return [...last.values()];
}

/** What a node had last heard from each other one when it promised the record. */
function confirmations(timeline: readonly Happening[], record = ''): Message[] {
  const promises = timeline
    .filter((step) => step.kind === 'acknowledge' || step.kind === 'call')
    .filter(({ reply }) => reply && !('error' in reply));
  const promise = promises.find(({ records }) => records?.includes(record)) ?? promises.at(-1);
  if (promise === undefined) return [];
  return lastOfEachLink(timeline.slice(0, timeline.indexOf(promise))).filter(({ node }) => node === promise.node);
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

/** Adds whether a message that the network took arrives later, and how often one is repeated in a stall. */
export function withFate(step: Happening, { timeline, kind }: Failure): Happening {
  if (step.kind === 'message' && kind === 'no-reply') {
    const [text, later] = [textOf(step), timeline.slice(timeline.indexOf(step) + 1)];
    const ofLink = later
      .filter((each) => each.kind === 'message')
      .filter(({ from, node }) => from === step.from && node === step.node);
    return ofLink.every((each) => textOf(each) === text) ? { ...step, repeats: ofLink.length } : step;
  }
  if (step.kind !== 'hold') return step;
  return {
    ...step,
    arrives: timeline.some((each) => each.kind === 'message' && each.isDelayed && textOf(each) === textOf(step)),
  };
}
