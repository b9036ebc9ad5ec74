/** Recognizes the commands with which a worker takes a task. Arguments are in latin1, which keeps their bytes. */

export interface Take {
  readonly keys: readonly string[];
  /** The consumer group of a stream. */
  readonly group?: string | undefined;
  /** How long it waits at an empty queue. */
  readonly blockMs?: number | undefined;
}

/** 2001, in seconds. A score from there on is taken for a time. */
const TIMESTAMP_MIN = 1e9;
/** By type of key: the commands that a script needs to take from it. */
const IN_SCRIPT: Readonly<Record<string, readonly RegExp[]>> = {
  list: [/["'](?:[lr]pop|lmpop|lmove|rpoplpush)["']/i],
  zset: [/["'](?:zpopm..|zmpop|z(?:rev)?range\w*)["']/i, /["'](?:zpopm..|zmpop|zrem)["']/i],
  stream: [/["'](?:xreadgroup|x(?:auto)?claim)["']/i],
};

export const QUEUE_TYPES: readonly string[] = Object.keys(IN_SCRIPT);

export function takeOf(command: string, args: readonly string[]): Take | undefined {
  const keys = args.slice(0, 1);
  const limit = (text: string | undefined, unitMs = 1000): number => Number(text) * unitMs || Infinity;
  const counted = (at: number): string[] => args.slice(at + 1, at + 1 + Number(args[at]));
  if (/^([LR]POP|LMOVE|RPOPLPUSH|ZPOPM(IN|AX))$/.test(command)) return { keys };
  if (/^B([LR]POP|ZPOPM(IN|AX))$/.test(command)) return { keys: args.slice(0, -1), blockMs: limit(args.at(-1)) };
  if (/^B(LMOVE|RPOPLPUSH)$/.test(command)) return { keys, blockMs: limit(args.at(-1)) };
  if (/^[LZ]MPOP$/.test(command)) return { keys: counted(0) };
  if (/^B[LZ]MPOP$/.test(command)) return { keys: counted(1), blockMs: limit(args[0]) };
  if (/^X(AUTO)?CLAIM$/.test(command)) return { keys, group: args[1] };
  if (command === 'XREADGROUP') {
    const option = (name: string): number => args.findIndex((each, at) => at > 2 && each.toUpperCase() === name);
    const [streams, block] = [args.slice(option('STREAMS') + 1), option('BLOCK')];
    const blockMs = block > 0 && streams.at(-1) === '>' ? limit(args[block + 1], 1) : undefined;
    return { keys: streams.slice(0, streams.length / 2), group: args[1], blockMs };
  }
  // It removes a number of elements from one end. A capped list instead names the number that it keeps.
  if (command === 'LTRIM') return Number(args[1]) > 0 || Number(args[2]) < -1 ? { keys } : undefined;
  // A worker that asks what is due may run a task before it removes it.
  if (/^Z(REV)?RANGE(BYSCORE)?$/.test(command)) {
    const bounds = args.slice(1, 3).map((each) => (/^-inf/i.test(each) ? 0 : Number(each.replace('(', ''))));
    const isByScore = [command, ...args.slice(3)].some((each) => /BYSCORE$/i.test(each));
    const [low, high] = [Math.min(...bounds), Math.max(...bounds)];
    if (isByScore && low <= 0 && high >= TIMESTAMP_MIN && high < Infinity) return { keys };
  }
  return undefined;
}

/** The types of key from which a script may take. Scripts often call Redis through an alias, so any string counts. */
export function typesTakenBy(source: string): string[] {
  return QUEUE_TYPES.filter((type) => IN_SCRIPT[type]!.every((each) => each.test(source)));
}

/** Whether a script can name a key, given its keys, arguments and strings. Many build their keys from a prefix. */
export function reaches(names: readonly string[], key: string): boolean {
  const isPrefix = (name: string): boolean => /[:./]/.test(key.slice(name.length - 1, name.length + 1));
  return names.some((name) => name === key || (name !== '' && key.startsWith(name) && isPrefix(name)));
}

/** A command that takes nothing, and gets the reply of a blocking command that has timed out. */
export function timeoutFor(key: string): Buffer {
  const args = ['BLPOP', `${key}:mqlab-no-such-key`, '0.01'];
  return Buffer.from(`*${args.length}\r\n${args.map((each) => `$${each.length}\r\n${each}\r\n`).join('')}`, 'latin1');
}
