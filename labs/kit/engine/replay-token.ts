/**
 * A replay token encodes a whole run as `mq1.` + base64url(deflate(JSON)). Unknown fields are ignored.
 *
 * Invariant: in the simulator, a token reproduces its history byte for byte in the release that created it. It contains
 * the plan itself, so it survives changes to the search. `token-release.ts` decides whether another release replays it.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { thisRelease } from '@mqlab/bench/common/measure/release.ts';
import { CLIENT_NAMES, type ClientName } from '../drivers/driver.ts';
import { canonicalJson } from '../history/history-text.ts';
import type { ParameterValues } from '../parameters/parameter.ts';
import { TARGET_KINDS, type TargetKind } from '../targets/target.ts';

export interface Replay {
  readonly lab: string;
  readonly scenario: string;
  readonly variant: 'before' | 'after';
  readonly target: TargetKind;
  readonly client: ClientName;
  readonly seed: number;
  /** Identifies the input records. A different `--input` is a different run. */
  readonly input: string;
  readonly plan: unknown;
  /** Absent if none was set. */
  readonly parameters?: ParameterValues;
  /** The release that created the token. The first release did not name itself. */
  readonly release?: string;
  /** A prefix of the history hash. Simulator runs only. */
  readonly history?: string;
  /** The Kafka clients that a lab file imports, with their versions. */
  readonly clients?: string;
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
  return encodeToken(PREFIX, replay);
}

export function encodeToken(prefix: string, content: object): string {
  return prefix + deflateRawSync(canonicalJson(content), { level: 9 }).toString('base64url');
}

/** Creates the token of a run in this release. */
export function tokenOfRun(run: Omit<Replay, 'release' | 'history'>, historyHash?: string): string {
  const history = run.target === 'sim' ? historyHash?.slice(0, HISTORY_CHARACTERS) : undefined;
  return replayToken({ ...run, release: thisRelease(), history });
}

/** Returns the content, which the caller must validate. */
export function decodeToken(prefix: string, token: string): unknown {
  if (!token.startsWith(prefix)) throw new ReplayTokenError(`it does not start with ${prefix}`);
  if (token.length > TOKEN_CHARACTERS_MAX)
    throw new ReplayTokenError(`it is longer than ${TOKEN_CHARACTERS_MAX} characters`);
  try {
    const bytes = inflateRawSync(Buffer.from(token.slice(prefix.length), 'base64url'), {
      maxOutputLength: PLAN_BYTES_MAX,
    });
    return JSON.parse(bytes.toString('utf8'));
  } catch {
    throw new ReplayTokenError('it is truncated or corrupt');
  }
}

export function parseReplayToken(token: string): Replay {
  const parsed = decodeToken(PREFIX, token) as Partial<Replay> | null;
  const { lab, scenario, variant, target, client, seed, input, plan, release, history, clients } = parsed ?? {};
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
    isOptional(clients, /^[ -~]{1,1000}$/) &&
    isOptional(history, /^[0-9a-f]{8,64}$/);
  if (!isWhole) throw new ReplayTokenError('a required field is missing');
  return parsed as Replay;
}

function isOptional(value: unknown, form: RegExp): boolean {
  return value === undefined || (typeof value === 'string' && form.test(value));
}
