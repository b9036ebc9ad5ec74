/**
 * A replay token: everything that makes a run, in one string that can be copied.
 *
 * Invariant: in the simulator the token alone gives the same history, byte for byte, in the release that made it; it says which one that was, and how the history begins.
 * It carries the plan itself and not the way to it, so it survives changes to the search. `mq1.` + base64url(deflate(JSON)); fields that a release does not know are ignored.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { CLIENT_NAMES, type ClientName } from '../drivers/driver.ts';
import { canonicalJson } from '../history/history-text.ts';
import { thisRelease } from '../release.ts';
import { TARGET_KINDS, type TargetKind } from '../targets/target.ts';

export interface Replay {
  readonly lab: string;
  readonly scenario: string;
  readonly variant: 'before' | 'after';
  readonly target: TargetKind;
  readonly client: ClientName;
  readonly seed: number;
  /** Names the records that the run was fed with; another `--input` is another run. */
  readonly input: string;
  readonly plan: unknown;
  /** That made the token; older ones do not say it. */
  readonly release?: string;
  /** The beginning of the history's hash; in the simulator alone, where it comes out again. */
  readonly history?: string;
}

const PREFIX = 'mq1.';
const TOKEN_CHARACTERS_MAX = 64 * 1024;
const PLAN_BYTES_MAX = 4 * 1024 * 1024;
const HISTORY_CHARACTERS = 12;

export class ReplayTokenError extends Error {
  constructor(reason: string) {
    super(`Invalid replay token: ${reason}`);
    this.name = 'ReplayTokenError';
  }
}

export function replayToken(replay: Replay): string {
  return PREFIX + deflateRawSync(canonicalJson(replay), { level: 9 }).toString('base64url');
}

/** Of a run that was made here. */
export function tokenOfRun(run: Omit<Replay, 'release' | 'history'>, historyHash: string): string {
  const history = run.target === 'sim' ? historyHash.slice(0, HISTORY_CHARACTERS) : undefined;
  return replayToken({ ...run, release: thisRelease(), history });
}

export function parseReplayToken(token: string): Replay {
  if (!token.startsWith(PREFIX)) throw new ReplayTokenError(`it does not start with ${PREFIX}`);
  if (token.length > TOKEN_CHARACTERS_MAX)
    throw new ReplayTokenError(`it is longer than ${TOKEN_CHARACTERS_MAX} characters`);
  let parsed: Partial<Replay> | null;
  try {
    const bytes = inflateRawSync(Buffer.from(token.slice(PREFIX.length), 'base64url'), {
      maxOutputLength: PLAN_BYTES_MAX,
    });
    parsed = JSON.parse(bytes.toString('utf8'));
  } catch {
    throw new ReplayTokenError('it is truncated or corrupt');
  }
  const { lab, scenario, variant, target, client, seed, input, plan, release, history } = parsed ?? {};
  const isWhole =
    typeof lab === 'string' &&
    typeof scenario === 'string' &&
    (variant === 'before' || variant === 'after') &&
    TARGET_KINDS.includes(target as TargetKind) &&
    CLIENT_NAMES.includes(client as ClientName) &&
    Number.isInteger(seed) &&
    typeof input === 'string' &&
    plan !== undefined &&
    isOptional(release, /^[\w.+-]{1,64}$/) &&
    isOptional(history, /^[0-9a-f]{8,64}$/);
  if (!isWhole) throw new ReplayTokenError('a required field is missing');
  return parsed as Replay;
}

function isOptional(value: unknown, form: RegExp): boolean {
  return value === undefined || (typeof value === 'string' && form.test(value));
}
