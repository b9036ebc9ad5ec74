/** Learns what one message sends to topics and HTTP routes: records and requests with its id, or a number without. */
import { destinationIn } from '../broker-terms.ts';
import { BACKGROUND } from '../rig/background.ts';
import { type EffectSource, nameOf, type Reading } from '../rig/effect-source.ts';
import type { Message } from '../rig/messages.ts';
import { finalTextOf, readingOf } from '../rig/readings.ts';
import type { Rig } from '../rig/rig.ts';
import { fitAmount } from '../stores/amounts.ts';
import { AT_STARTUP, setAside, unaccounted } from '../stores/effect.ts';
import { counted } from '../text/words.ts';
import { whyNoOutput } from './accounting.ts';
import { candidatesOf } from './traffic.ts';

/** A batch, with the records or requests without an id that each output had after it and before it. */
export interface OutputBatch {
  readonly subjects: readonly Message[];
  readonly anonymous: ReadonlyMap<EffectSource, readonly string[]>;
  readonly anonymousBefore: OutputBatch['anonymous'];
}

export async function listAnonymous(rig: Rig): Promise<OutputBatch['anonymous']> {
  const texts = new Map<EffectSource, string[]>();
  // A topic does not exist if its creation is not allowed.
  for (const source of candidatesOf(rig)) texts.set(source, await anonymousIn(source, rig).catch(() => []));
  return texts;
}

/** Adds each candidate to the effects or to the accounts. */
export async function learnOutputs(
  rig: Rig,
  candidates: readonly EffectSource[],
  batches: readonly OutputBatch[],
): Promise<void> {
  const messages = batches.flatMap(({ subjects }) => subjects).filter(({ deadLetter }) => deadLetter === undefined);
  for (const source of rig.sources) learnCount(source, await readingOf(source, rig), messages, rig);
  for (const source of candidates) {
    const name = nameOf(source);
    const reading = await readingOf(source, rig);
    const isEffect = learnCount(source, reading, messages, rig);
    if (isEffect) rig.sources.push(source);
    const destination = destinationIn(name);
    const isRead =
      destination !== undefined && !rig.settings.expectations.has(name) && whyNoOutput(destination, rig) !== undefined;
    if (isRead || rig.stores?.tables.includes(source)) continue;
    if (!isEffect && reading.size > 0) rig.accounts.add(unaccounted(name, 'only some messages reach it').masked);
    else learnAnonymous(rig, source, isEffect ? `${name} (without the id)` : name, batches);
  }
}

function learnAnonymous(rig: Rig, source: EffectSource, name: string, batches: readonly OutputBatch[]): void {
  const { background } = rig.conversation;
  const lists = batches.map(({ anonymous }) => anonymous.get(source) ?? []);
  const countOf = (texts: readonly string[]): number =>
    texts.filter((text) => !background.includes(nameOf(source), text)).length;
  const added = batches.slice(1).map(({ subjects, anonymousBefore }, at) => {
    const texts = lists[at + 1]!.slice(anonymousBefore.get(source)?.length);
    return { subjects, messages: subjects.length, texts, amount: countOf(texts) };
  });
  background.samples.set(nameOf(source), added);
  const counts = lists.map(countOf);
  const amount = fitAmount(added);
  let count = counts.at(-1)!;
  if (amount === undefined) {
    const irregular = unaccounted(
      name,
      `its ${source.unit}s have no id, and their number does not follow the messages`,
    );
    if (lists.at(-1)!.length > 0)
      rig.accounts.add((count === counts[0] ? setAside(name, AT_STARTUP) : irregular).masked);
    background.detach(nameOf(source));
    return;
  }
  if (background.has(nameOf(source))) rig.accounts.add(setAside(`${name} (while idle)`, BACKGROUND).masked);
  rig.totals.effects.push({
    name,
    perMessage: Number.isNaN(Number(amount.text))
      ? `${amount.text} ${source.unit}s`
      : `+${counted(Number(amount.text), source.unit!)}`,
    isBookkeeping: false,
    allowsDuplicates: 'default',
    // Under load, one request may cover several messages.
    isTentative: true,
    amountOf: amount.of,
    refresh: async () => void (count = countOf(await anonymousIn(source, rig))),
    value: () => count,
  });
}

async function anonymousIn(source: EffectSource, { conversation }: Rig): Promise<string[]> {
  return (await source.read()).flatMap(({ text }) => (conversation.messages.in(text).length === 0 ? text : []));
}

/** Returns whether the source is an effect. A bug without faults can leave some messages without it. */
function learnCount(source: EffectSource, reading: Reading, messages: readonly Message[], rig: Rig): boolean {
  const found = messages.flatMap((message) => (reading.has(message) ? [reading.get(message)!] : []));
  const { input, sequence } = rig.settings;
  if (found.length === 0 || found.length < messages.length * (input === undefined ? 1 / 3 : 1)) return false;
  // An explicit source has one effect per message, unless the message is a sequence.
  if (sequence !== undefined || !rig.sources.includes(source))
    source.countPerMessage = Math.min(...found.map(({ length }) => length));
  const texts = new Set(found.map((effects) => finalTextOf(effects, rig)));
  if (sequence !== undefined && source.flag === '--effects' && texts.size === 1) {
    const [finalText] = [...texts] as [string];
    Object.assign(source, { finalText, isValue: true, perMessage: `= ${rig.mask(finalText).slice(0, 60)}` });
  }
  return true;
}
