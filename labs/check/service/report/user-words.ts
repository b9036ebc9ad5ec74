/** Words a result for people: a stub gets the user's name, and a fault in a sentence its title and request. */
import type { ServiceResult } from '../result.ts';
import { HTTP_EFFECT, type StubNames, withStubNames } from '../rig/stub-names.ts';
import { withPlainFaults } from './fault-words.ts';

/** They quote the user or the service, or are read by a program. */
const VERBATIM = new Set('service commands log output replay ids id existingData client points'.split(' '));
/** Such as `outage@billing/downstream#1` and `billing/downstream`. */
const PATHS = new Set(['fault', 'leftOut', 'target']);

type Result = Pick<ServiceResult, 'service' | 'effects'> & Partial<Pick<ServiceResult, 'unjudged' | 'points'>>;

export function inUserWords<T extends Result>(result: T, stubNames: StubNames = {}): T {
  // If a service or a table has a stub's fixed name, a sentence does not tell which is meant.
  const written = [...result.effects, ...(result.unjudged ?? [])].map(({ name }) => name);
  const taken = [result.service, ...written.filter((name) => name !== HTTP_EFFECT)].flatMap((name) => name.split(' '));
  const names = Object.fromEntries(Object.entries(stubNames).filter(([fixed]) => !taken.includes(fixed)));
  const inPath = (path: string): string => path.replace(/[^/]+/g, (part) => withStubNames(part, names));
  const points = Object.fromEntries(Object.entries(result.points ?? {}).map(([point, its]) => [inPath(point), its]));
  const inSentence = (text: string): string => {
    const renamed = withStubNames(text.replace(/[\w-]+\/\w+#\w/g, inPath), names);
    // Elsewhere in a sentence, such a name may be a mail address.
    return renamed.replace(/(?<=after )\S+@\S+/g, (fault) => withPlainFaults(fault, points));
  };
  const walk = (value: unknown, field: string): unknown => {
    if (VERBATIM.has(field)) return value;
    if (typeof value === 'string') return PATHS.has(field) ? inPath(value) : inSentence(value);
    if (Array.isArray(value)) return value.map((each) => walk(each, field));
    if (value === null || typeof value !== 'object') return value;
    // The label of a step between two participants is the request, and the reason of an entry is the user's.
    const quoted = 'to' in value ? 'label' : field === 'accepted' ? 'reason' : undefined;
    return Object.fromEntries(Object.entries(value).map(([key, its]) => [key, key === quoted ? its : walk(its, key)]));
  };
  return { ...(walk(result, '') as T), points };
}
