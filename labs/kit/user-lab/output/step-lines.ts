/** Finds the line of the lab file that made the call of a step. Pure. */
import type { CallSite } from '../run/call-sites.ts';
import type { Step } from './relevance.ts';

/** The methods of the context that can cause a step, by its type or else by its text. */
const METHODS: readonly (readonly [step: RegExp, methods: RegExp])[] = [
  [/^effect /, /^apply$/],
  [/^(send|unsent) /, /^send$/],
  [/^commit /, /^(commit|commitAsync|close)$/],
  [/^store (BEGIN|COMMIT|ROLLBACK|tx\.commit|tx\.rollback)/, /^transaction$/],
  // The process was in its latest call, whichever that is.
  [/^(fault|crash|uncaught|late-error) /, /./],
];

/** Undefined for what a broker or the client does without a call, such as an election or an auto-commit. */
export function lineOf(step: Step, sites: readonly CallSite[]): number | undefined {
  const { type, text, process, call, position, ids, line } = step;
  if (line !== undefined || text.startsWith('auto-commit')) return line;
  const earlier = sites.filter((site) => site.process === process && site.position <= (call?.start ?? position + 0.5));
  const [, methods] = METHODS.find(([pattern]) => pattern.test(`${type} ${text}`)) ?? [];
  const named = /^(?:\w+\.)?(\w+)/.exec(text)?.[1]?.toLowerCase();
  const isNamed = ({ method }: CallSite): boolean => [named, type].includes(method.toLowerCase());
  let candidates = earlier.filter(methods === undefined ? isNamed : ({ method }) => methods.test(method));
  if (type === 'store' && candidates.length === 0)
    candidates = earlier.filter(({ method }) => /^(query|script)$/.test(method));
  const isAbout = ({ subjects }: CallSite): boolean =>
    subjects.some((subject) => ids.includes(subject) || (subject.length > 3 && text.includes(subject.slice(0, 20))));
  return ((type !== 'late-error' && candidates.findLast(isAbout)) || candidates.at(-1))?.line;
}
