/** The result of `checkService`. `mqlab check --json` prints it as it is, so its fields are public. */
import type { Guarantee } from './options.ts';

export type ViolationKind = 'lost' | 'duplicated' | 'reordered' | 'stuck';

/** One observed event. A step without `to` is something that happened to `from`. */
export interface StoryLine {
  readonly text: string;
  readonly from: string;
  readonly to?: string;
  /** A few words for the sequence diagram. */
  readonly label: string;
  readonly isFault: boolean;
}

export interface Violation {
  readonly kind: ViolationKind;
  /** The affected messages of the run that `story` describes. */
  readonly ids: readonly string[];
  /** `KIND@POINT`, such as `kill-after@REDIS_ADDR#1`, or `none`. */
  readonly fault: string;
  /** How many of the `attempts` to repeat it showed the violation again. */
  readonly reproduced: number;
  readonly attempts: number;
  readonly replay: string;
  /** The number of messages in the smallest run that showed it. */
  readonly messages: number;
  readonly story: readonly StoryLine[];
  readonly cause: string;
  readonly fix: string;
  /** The id of the question in the study guide that explains it. */
  readonly question: string;
}

export interface TriedFault {
  readonly fault: string;
  readonly kind: string;
  readonly description: string;
  readonly outcome: 'pass' | 'fail' | 'untried';
  readonly seconds: number;
}

export interface ServiceResult {
  /** `pass` only if every fault was tried or is listed in `outOfReach`. */
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  readonly violations: readonly Violation[];
  readonly faults: { readonly tried: number; readonly total: number };
  readonly seconds: number;
  /** A short name for the command. */
  readonly service: string;
  readonly expect: Guarantee;
  readonly ordered: boolean;
  /** The Kafka client that was seen, with its version if it sent one. */
  readonly client: string | null;
  /** Why the verdict is `inconclusive`. */
  readonly reason: string | null;
  readonly runs: readonly TriedFault[];
  /** The request behind each point in a dependency, where it is readable. */
  readonly points: Readonly<Record<string, string>>;
  /** What the check could not try, and why. */
  readonly outOfReach: readonly string[];
  /** Seconds spent waiting for instances to start, with a fault in progress, and on everything else. */
  readonly time: { readonly startup: number; readonly faults: number; readonly other: number };
  readonly starts: number;
}

/** The options are invalid, or the service does not work without faults. `mqlab check` exits with 2. */
export class CheckSetupError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'CheckSetupError';
  }
}
