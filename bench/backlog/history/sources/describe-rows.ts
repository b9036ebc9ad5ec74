/**
 * Parses the headers and rows of `kafka-consumer-groups --describe`, `rpk group describe` and `mqadmin consumerProgress`.
 *
 * A paste loses its alignment, so a row is split into words and verified by lag = log end offset − committed offset.
 */
import type { Identity } from './sheet.ts';

/** Without spaces and punctuation, because a header can wrap anywhere. */
const NAMES = {
  group: '(?:consumer)?group(?:id)?',
  topic: 'topic',
  broker: 'brokername',
  partition: 'partition|pid|qid',
  other: 'leaderepoch|inflight',
  start: 'logstartoffset',
  committed: '(?:current|consumer|committed)?offset',
  end: '(?:logend|end|broker)offset|logsize',
  lag: 'lag|diff',
  member: 'consumerid|memberid',
  owner: 'owner',
  host: 'host',
  clientId: 'clientid|instanceid',
  client: 'clientip',
  lastTime: 'lasttime',
  error: 'error$',
} as const;
type Column = keyof typeof NAMES;
export type Layout = readonly Column[];

const COLUMNS = Object.keys(NAMES) as Column[];
const NAME = new RegExp(COLUMNS.map((column) => `(${NAMES[column]})`).join('|'), 'gy');

const HEADERLESS: readonly Layout[] = [
  ['group', 'topic', 'partition', 'committed', 'end', 'lag', 'member'],
  ['topic', 'partition', 'committed', 'end', 'lag', 'member'],
  ['group', 'topic', 'partition', 'other', 'committed', 'end', 'lag', 'member'],
  ['topic', 'partition', 'committed', 'start', 'end', 'lag', 'member', 'clientId', 'host'],
  ['topic', 'broker', 'partition', 'end', 'committed', 'lag'],
  ['topic', 'broker', 'partition', 'end', 'committed', 'client', 'lag'],
];

export interface Row extends Identity {
  readonly lag: number;
  readonly end: number;
  readonly start?: number;
  /** rpk counts the whole log as the lag of a partition without a commit. */
  readonly isUncommitted?: boolean;
  readonly error?: string;
  readonly member: string | null | undefined;
  /** False if a column that matters is cut off, or continues on the next line. */
  readonly isWhole: boolean;
  /** Like `!isWhole`, except that rpk leaves the member of an unassigned partition blank. */
  readonly isCut?: boolean;
}

const ABSENT = /^(-|–|—|unknown|none|n\/a|null)$/i;
const INTEGER = /^-?\d+(,\d{3})*$/;
const TOPIC = /^[\p{L}\d_.%<>*…-]+$/u;
const HOST = /^(\/|-$|\d+\.)/;
/** The name of a Kafka error, or what rpk says about a partition that a response lacks. */
const ERROR = /\b[A-Z]+(_[A-Z]+)+(:|$).*|\b(missing|unable|error|context|dial) .*/;
const LAST_TIME = /(\d\d:\d\d:\d\d|N\/A)[\s|]*$/;

export function wordsOf(line: string): string[] {
  const text = line.trim();
  return (/\s/.test(text) ? text.split(/,?[\s|│]+/) : text.split(/[,;|]/)).filter(Boolean);
}

/** The columns that the text names from its start, or null if it is not a header. */
export function headerOf(text: string): Layout | null {
  const names = [
    ...text
      .toLowerCase()
      .replace(/[^\p{L}:]/gu, '')
      .matchAll(NAME),
  ];
  const layout = names.map((match) => COLUMNS[match.indexOf(match[0], 1) - 1]!);
  const hasLag = layout.includes('lag') || (layout.includes('end') && layout.includes('committed'));
  return hasLag && layout.includes('partition') ? layout : null;
}

/** For output whose header was removed: the layout that verifies the most lines. */
export function likeliestLayout(lines: readonly string[]): Layout | null {
  const scores = HEADERLESS.map((layout) =>
    lines.reduce((score, line) => {
      const row = rowOf(line, layout);
      if (row === null || Number.isNaN(row.end) || INTEGER.test(row.topic!)) return score;
      return score + (row.lag >= 0 ? 2 : 1) + Number(layout.includes('broker') && LAST_TIME.test(line));
    }, 0),
  );
  const best = Math.max(...scores);
  return best === 0 ? null : HEADERLESS[scores.indexOf(best)]!;
}

/** Whether the line starts as a row does, so that skipping it would lose a partition. */
export function resemblesRow(line: string, layout: Layout): boolean {
  const words = wordsOf(line);
  const at = layout.indexOf('partition');
  if (!TOPIC.test(words[0] ?? '')) return false;
  const startsAt = (first: number, count: number): boolean =>
    /^\d+$/.test(words[first] ?? '') &&
    words.slice(first, first + count).filter((word) => /^(-$|\d[^:]*$)/.test(word)).length === count;
  return startsAt(at, 2) || startsAt(1, 4) || startsAt(2, 4);
}

/** @param isJoined Whether the line is several lines, whose first words could be the end of another row. */
export function rowOf(line: string, layout: Layout, isJoined = false): Row | null {
  const words = wordsOf(line);
  const row = rowOfWords(words, layout, line);
  if (row !== null || isJoined || layout[0] !== 'group') return row;
  // A group's name may contain spaces.
  const topicAt = words.findIndex((word) => INTEGER.test(word)) - 1;
  return topicAt > 1 ? rowOfWords([words.slice(0, topicAt).join(' '), ...words.slice(topicAt)], layout, line) : null;
}

/** NaN for a dash, and undefined for anything that is not an offset. */
function offsetOf(word: string | undefined): number | undefined {
  if (word === undefined) return undefined;
  return INTEGER.test(word) ? Number(word.replaceAll(',', '')) : ABSENT.test(word) ? Number.NaN : undefined;
}

function rowOfWords(words: string[], layout: Layout, line: string): Row | null {
  const cell = (column: Column): string | undefined =>
    layout.includes(column) ? words[layout.indexOf(column)] : undefined;
  const topic = cell('topic') ?? null;
  if (!/^\d{1,6}$/.test(cell('partition') ?? '') || (topic !== null && !TOPIC.test(topic))) return null;
  // RocketMQ leaves the client of an unassigned queue blank.
  if (INTEGER.test(cell('client') ?? '')) words.splice(layout.indexOf('client'), 0, '-');
  const committed = layout.includes('committed') ? offsetOf(cell('committed')) : Number.NaN;
  const end = layout.includes('end') ? offsetOf(cell('end')) : Number.NaN;
  if (committed === undefined || end === undefined) return null;
  let lag = offsetOf(cell('lag'));
  let isWhole = !layout.includes('lastTime') || LAST_TIME.test(line);
  if (committed < 0 || end < 0) lag = Number.NaN;
  else if (!Number.isNaN(end - committed) && lag !== end - committed && !(lag === 0 && end < committed)) {
    const isCut =
      words.length === layout.indexOf('lag') + 1 &&
      String(end - committed).startsWith(cell('lag')!.replace(/[>$…]$/, ''));
    if (layout.includes('lag') ? !isCut : end < committed) return null;
    lag = end - committed;
    isWhole &&= !isCut;
  }
  if (lag === undefined && layout.includes('lag')) return null;
  // Old versions print no space between a long member id and its host.
  const glued = /^(.+)(\/\d+\.[\d.]+)$/.exec(cell('member') ?? '');
  if (glued !== null) words.splice(layout.indexOf('member'), 1, glued[1]!, glued[2]!);
  // RocketMQ prints N/A for every client unless it runs with `-s true`.
  let member = cell('member') ?? cell('owner') ?? (ABSENT.test(cell('client') ?? '') ? undefined : cell('client'));
  const after = words.slice(layout.indexOf('member') + 1);
  const error = layout.includes('error')
    ? ERROR.exec(words.slice(layout.indexOf('lag') + 1).join(' '))?.[0]
    : undefined;
  // rpk prints the host after the client id.
  const isRpk = layout[layout.indexOf('member') + 1] === 'clientId';
  const isUnassigned = isWhole && isRpk && (member === undefined || error !== undefined);
  const host = isRpk ? after.find((word) => HOST.test(word)) : after[0];
  if (layout.includes('member') && !isWholeMember(member, host)) member = undefined;
  if (member === undefined && (layout.includes('member') || layout.includes('owner'))) isWhole = false;
  return {
    group: cell('group') ?? null,
    topic,
    partition: Number(cell('partition')),
    rest: cell('broker') ?? '',
    lag: committed > end && end >= 0 ? end - committed : lag! >= 0 ? lag! : Number.NaN,
    end,
    start: offsetOf(cell('start')),
    isUncommitted: layout.includes('committed') && Number.isNaN(committed),
    error,
    member: member !== undefined && ABSENT.test(member) ? null : member,
    isWhole,
    isCut: !isWhole && !isUnassigned,
  };
}

/** Member ids differ only in the UUID at their end, so ids that are cut would look like one member. */
function isWholeMember(id: string | undefined, host: string | undefined): boolean {
  if (id === undefined || /(\.\.\.|…)$/.test(id)) return false;
  return HOST.test(host ?? '') || ABSENT.test(id) || /-[\da-f]{12}$/.test(id);
}
