/** Words the steps that the labs' story selects from a history. Every sentence stands for one observed event. */
import type { Operation } from '../../../kit/history/history.ts';
import { placedStepsOf } from '../../../kit/story/steps.ts';
import type { StoryLine } from '../result.ts';
import type { RequestData } from '../rig/conversation.ts';
import type { Sighting } from '../search/judge.ts';
import type { Run } from '../search/run.ts';

const KAFKA = 'Kafka';
const CALLER = 'Caller';
const ENDINGS = ['SIGKILL', 'exit'];

/** The operations that concern the violation, in order. */
function operationsOf({ history, finding }: Sighting): Operation[] {
  // The effects were read at the end, so their place in the history says nothing about when they happened.
  const operations = history.operations.filter(({ data }) => data.type !== 'effect');
  const observed = { operations, overflowed: false };
  const steps = placedStepsOf(observed, null, finding.values);
  return steps.map(({ at }) => history.operations[at]!);
}

export function storyOf(sighting: Sighting, run: Run): StoryLine[] {
  const lines: StoryLine[] = [];
  const ended = new Set<string>();
  const written = new Set<string>();
  let hasFault = false;
  for (const operation of operationsOf(sighting)) {
    const { process, data } = operation;
    const line =
      data.type === 'send' && !written.has(data.value) ? null : lineOf(operation, ended.has(process), hasFault);
    if (data.type === 'send') written.add(data.value);
    if (data.type === 'fault' && ENDINGS.includes(data.kind)) ended.add(process);
    hasFault ||= data.type === 'fault';
    if (line === null) continue;
    const isSame = lines.at(-1)?.text.startsWith(`${process} `) || lines.at(-1)?.text.startsWith('It ');
    const canShorten =
      isSame && lines.at(-1)!.from === line.from && process !== CALLER && line.text.startsWith(`${process} `);
    lines.push(canShorten ? { ...line, text: `It${line.text.slice(process.length)}` } : line);
  }
  const text = outcomeOf(sighting, run);
  return [...renumbered(lines), { text, from: '', label: text, isFault: true }];
}

/** The instances of a story count from 1, however many the search has started. */
function renumbered(lines: readonly StoryLine[]): StoryLine[] {
  const numbers = new Map<string, string>();
  const rename = (text: string): string =>
    text.replace(/\bInstance \d+/g, (name) => {
      if (!numbers.has(name)) numbers.set(name, `Instance ${numbers.size + 1}`);
      return numbers.get(name)!;
    });
  return lines.map(({ from, to, text, ...line }) => ({
    ...line,
    from: rename(from),
    ...(to === undefined ? {} : { to: rename(to) }),
    text: rename(text),
  }));
}

function lineOf({ process, data }: Operation, hasEnded: boolean, hasFault: boolean): StoryLine | null {
  const line = (text: string, label: string, to?: string): StoryLine => ({
    text,
    from: process,
    ...(to === undefined ? {} : { to }),
    label,
    isFault: false,
  });
  switch (data.type) {
    case 'send': {
      const text = `${data.value} was written to ${data.topic}-${data.partition} a second time, at offset ${data.offset}.`;
      return { text, from: KAFKA, label: `${data.value} stored twice`, isFault: true };
    }
    case 'poll': {
      const { records } = data;
      const ids = [...new Set(records.map(({ value }) => value))];
      const what = ids.length > 2 ? `${ids[0]} to ${ids.at(-1)}` : ids.join(' and ');
      const [{ topic, partition, offset }, last] = [records[0]!, records.at(-1)!.offset];
      const where = last === offset ? `offset ${offset}` : `offsets ${offset} to ${last}`;
      return line(`${process} fetched ${what} from ${topic}-${partition} (${where}).`, `fetch ${what}`, KAFKA);
    }
    case 'commit': {
      const what = `offset ${data.offset} of ${data.topic}-${data.partition}`;
      const text = hasEnded ? `The broker stored its commit of ${what}.` : `${process} committed ${what}.`;
      return line(text, `commit ${data.offset}`, KAFKA);
    }
    case 'seek': {
      const text = `${process} resumed ${data.topic}-${data.partition} at offset ${data.offset}.`;
      return hasFault ? line(text, `resume at offset ${data.offset}`, KAFKA) : null;
    }
    case 'store': {
      const { to, label = data.text } = data as Partial<RequestData> & typeof data;
      const text = `${process === CALLER ? 'The caller' : process} ${data.text}.`;
      return label === '' ? { ...line(text, 'acknowledgement', process), from: to! } : line(text, label, to);
    }
    case 'fault':
      return { ...line(data.detail!, data.kind), isFault: true };
    default:
      return null;
  }
}

function placeOf(flag: string): string {
  return flag === '--effects-topic' ? 'the output topic' : `what ${flag} lists`;
}

function outcomeOf({ kind, finding, history }: Sighting, { settled }: Run): string {
  const [id, other] = finding.values;
  if (kind === 'duplicated') return finding.story.replace(/ 2 times\.$/, ' twice.');
  if (kind === 'reordered') return `${other} took effect before ${id}, which was sent first with the same key.`;
  if (kind === 'lost') {
    const sources = [...settled.readings].map(([{ flag }, reading]) => ({
      flag,
      has: [...reading.keys()].some((each) => each.id === id),
    }));
    const [present, absent] = [sources.find(({ has }) => has), sources.find(({ has }) => !has)!];
    return present === undefined
      ? `${id} never appeared in the effects.`
      : `${id} is in ${placeOf(present.flag)}, but not in ${placeOf(absent.flag)}.`;
  }
  const exits = history.operations.filter(({ data }) => data.type === 'fault' && data.kind === 'exit').length;
  return exits > 2
    ? `The service exited ${exits} times and never got past ${id}.`
    : `The service made no progress on ${id} for ${Math.round(settled.idleMs / 1000)} s.`;
}
