/**
 * Replay tokens: `mqc1.OPTIONS.FAULT`.
 *
 * A token neither contains nor depends on a command or a password, so it is safe to share and to run. `OPTIONS` is the
 * key under which the command line keeps the options on the machine that found the violation.
 */
import { createHash } from 'node:crypto';
import { definitionOf, FAULTS, pluginOf } from '../faults/list.ts';
import { isWorkload } from '../faults/plugin.ts';
import { decodePlan, encodePlan } from '../faults/random/encoding.ts';
import { RANDOM } from '../faults/random/plan.ts';
import type { ServiceCheck } from '../options.ts';
import type { Fault } from '../plan/fault.ts';
import { CheckSetupError } from '../result.ts';

const TOKEN = /^mqc1\.([\da-f]{8})\.([\w-]+)$/;
const POINT = /^[\w.#+:-]*$/;

export function tokenOf(options: ServiceCheck, scenario: Fault): string {
  const { kind, point, isAtEnd, variant, service, isGraceful, watches, plan, hasLateWork } = scenario;
  const fault = [kind, point, isAtEnd && 'end', variant, service, isGraceful && 'term', watches]
    .concat(plan && encodePlan(plan), hasLateWork && 'late')
    .map((field) => field || '')
    .join(' ')
    .trimEnd();
  return `mqc1.${optionsHash(options)}.${Buffer.from(fault).toString('base64url')}`;
}

/** Leaves out all free text: any of it can be a secret, and its hash would confirm a guess. */
export function optionsHash({
  replay,
  onProgress,
  lang,
  secrets,
  cwd,
  topic,
  faults,
  ...others
}: ServiceCheck): string {
  const names = [others, others.services, others.dependencies, others.env].map((each) =>
    Object.keys(each ?? {}).sort(),
  );
  return createHash('sha256')
    .update(JSON.stringify([cwd, topic, faults, names]))
    .digest('hex')
    .slice(0, 8);
}

/** The same fault, for the options that are kept under `key`. */
export function withOptionsKey(token: string, key: string): string {
  return token.replace(TOKEN, `mqc1.${key}.$2`);
}

export function parseToken(token: string): { readonly hash: string; readonly fault: Fault } {
  const [, hash, encoded = ''] = TOKEN.exec(token.trim()) ?? [];
  const [kind = '', point = '', end, variant = '', service = '', stop, watches = '', steps = '', late] = Buffer.from(
    encoded,
    'base64url',
  )
    .toString()
    .split(' ');
  const plan = decodePlan(steps);
  if (
    hash === undefined ||
    (kind === RANDOM) !== (plan !== undefined) ||
    !(kind === 'none' || Object.hasOwn(FAULTS, kind)) ||
    !POINT.test(point + service + watches) ||
    !isPlayable(kind, point, variant)
  ) {
    throw new CheckSetupError(
      `--replay ${token}: expected the complete token that a failed check printed (mqc1.…). If another release printed it, run the check without --replay to find the failure again.`,
    );
  }
  return {
    hash,
    fault: {
      kind,
      point,
      isAtEnd: end === 'end',
      ...(variant && { variant }),
      ...(service && { service }),
      ...(watches && { watches }),
      ...(plan && { plan }),
      ...(stop === 'term' && { isGraceful: true }),
      ...(late === 'late' && { hasLateWork: true }),
    },
  };
}

function isPlayable(kind: string, point: string, variant: string): boolean {
  const { load, inject } = pluginOf(kind);
  const parts = definitionOf(kind)?.parts;
  if (parts !== undefined && !Object.hasOwn(parts, variant)) return false;
  return kind === 'none' ? point === '' : point !== '' && (isWorkload(point) ? load : inject) !== undefined;
}
