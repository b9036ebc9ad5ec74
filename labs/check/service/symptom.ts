/** What a check observed, as data, for a caller that words it itself. */
import type { ViolationKind } from './kinds.ts';

/** Why a service does not work without faults. `CheckSetupError` has it beside its message. */
export type Symptom =
  | { readonly type: 'not-started'; readonly error: string }
  | {
      readonly type: 'exited';
      readonly code: number | null;
      readonly signal: string | null;
      readonly hasConnected: boolean;
    }
  | { readonly type: 'not-listening' | 'not-connected' | 'share-group' | 'stored-offsets' }
  /** `others` are the topics that it requested instead. */
  | { readonly type: 'not-subscribed' | 'not-fetching'; readonly topic: string; readonly others: readonly string[] }
  | { readonly type: 'send-failed'; readonly hasTimedOut: boolean; readonly output: string }
  | { readonly type: 'dead-letters'; readonly topics: readonly string[] }
  | { readonly type: 'crashing'; readonly exits: number }
  /** `sample` is what the effect has in place of ids, and `message` is one that was sent. */
  | {
      readonly type: 'no-effect';
      readonly effect: string;
      readonly sample: string | undefined;
      readonly message: string | undefined;
    }
  | { readonly type: 'repeated'; readonly effect: string; readonly id: string; readonly times: number }
  | { readonly type: 'rejected'; readonly label: string; readonly to: string; readonly outcome: string }
  | { readonly type: 'late' | 'unpublished'; readonly seconds: number }
  | { readonly type: 'unreadable' | 'incomplete' | 'logs-errors' | 'no-commit' };

/** A problem for the user, and what it is as data. */
export interface Problem {
  readonly text: string;
  /** It follows the service's own error. */
  readonly advice?: string | undefined;
  readonly symptom?: Symptom | undefined;
}

/** What a check is doing. `fault` is a name such as `kill-after@REDIS_ADDR#1`, or `none`. */
export type Activity =
  | { readonly type: 'starting-broker' | 'starting' | 'baseline' }
  | { readonly type: 'injecting'; readonly fault: string }
  | { readonly type: 'examining'; readonly kind: ViolationKind }
  | { readonly type: 'repeating'; readonly kind: ViolationKind; readonly fault: string }
  | { readonly type: 'waiting'; readonly seconds: number };

/** The common reasons why a fault was not tried. */
export const OBSTACLES = {
  'no-commit': 'The service sent no commit within 6 s of its work.',
  unreached: 'The service did not reach this point again.',
  'not-running': 'The service was not running.',
  'no-acks': 'A Produce request with acks=0 gets no response.',
  'no-confirms': 'A publisher without confirms gets no response.',
  'exits-on-error': 'The service exits when a call fails, so no call keeps failing.',
  'no-recovery': 'The service did not repeat the calls of its recovery.',
  'no-fallback': 'The service did not put the message aside again.',
};

export type Obstacle = keyof typeof OBSTACLES;
