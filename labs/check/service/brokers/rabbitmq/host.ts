/** What RabbitMQ's adapter needs of the rig. The classes of the same names in `../../rig/` document the members. */
import type { Clock } from '../../clock.ts';
import type { EventData } from '../../judge/history.ts';
import type { Fact } from '../../phrases/faults.en.ts';
import type { Action } from '../../rig/action.ts';
import type { Placed } from '../../rig/ledger.ts';

export interface Message extends Placed {
  readonly forwardedTo: Set<string>;
  outputAtMs: number | null;
  declaredAtMs: number | null;
  hasFailedCall: boolean;
}

export interface Instance {
  readonly name: string;
  readonly service: string;
  readonly isAlive: boolean;
  readonly isSignaled: boolean;
  readonly positions: Map<string, number>;
  signAtMs: number;
  joinAtMs: number | null;
}

type Names = 'clientNames' | 'apis' | 'fetchedTopics' | 'producedTopics' | 'members' | 'consumers';

interface Call {
  readonly instance: Instance;
  readonly channel: string;
  readonly label: string;
  readonly points: ReadonlyMap<Message, string>;
  readonly protocol: string;
  readonly acks?: number;
  readonly isMandatory?: boolean;
}

export interface Conversation<M extends Message = Message> {
  readonly messages: { in(text: string): M[]; generalize(text: string): string };
  readonly batch: ReadonlySet<M>;
  readonly traits: Readonly<Record<Names, Set<string>>>;
  readonly clock: Clock;
  commitAtMs: number | null;
  now(): number;
  decode(bytes: Buffer): string;
  note<T extends EventData>(process: string, data: T): T;
  noteFault(process: string, label: string, what: Fact): void;
  touch(messages?: readonly M[]): void;
  ready(instance: Instance): void;
  deliver(instance: Instance, messages: readonly M[]): void;
  onProduce(instance: Instance, destination: string, message: M): void;
  pointsOf(channel: string, messages: readonly M[], service: string): Map<M, string>;
  call(call: Call): Action;
  outageOf(channel: string, instance: Instance): unknown;
  noteFailure(channel: string, instance: Instance): void;
}
