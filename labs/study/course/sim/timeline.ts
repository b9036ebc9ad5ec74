/** What happened in a run, in order. The feedback tells its story from this alone. */
import type { Reply, Request, Role } from '../host/protocol.ts';
import type { NodeName, StepOf } from '../plans/plan.ts';

export interface FileImage {
  readonly name: string;
  readonly bytes: Buffer;
  /** Its size before the crash. */
  readonly writtenBytes: number;
  /** The length of the prefix that was durable. */
  readonly flushedBytes: number;
}

/** `records` are names, such as `m1`. */
export type Happening = { readonly records?: readonly string[] } & (
  | {
      readonly kind: 'produce';
      readonly node: NodeName;
      readonly request: Request & { type: 'produce' };
      /** If a story has joined several requests, of which `request` is the first. */
      readonly requests?: number;
      readonly isRetry: boolean;
      readonly isLost: boolean;
    }
  | {
      readonly kind: 'acknowledge';
      readonly node: NodeName;
      readonly reply: Reply<'produce'>;
      readonly isLost: boolean;
    }
  /** Any other request. `isRoutine` if its reply showed nothing new. */
  | {
      readonly kind: 'call';
      readonly node: NodeName;
      readonly request: Request;
      readonly reply?: object;
      readonly isRoutine?: boolean;
    }
  | {
      readonly kind: 'append' | 'read' | 'truncate';
      readonly node: NodeName;
      readonly file: string;
      readonly bytes: number;
      readonly isFlushed?: boolean;
    }
  | {
      readonly kind: 'fsync' | 'delete';
      readonly node: NodeName;
      readonly file: string;
      readonly isRedundant?: boolean;
    }
  | { readonly kind: 'rename'; readonly node: NodeName; readonly file: string; readonly to: string }
  | {
      readonly kind: 'message';
      readonly node: NodeName;
      readonly from: string;
      readonly body: unknown;
      /** If it was delayed or has outlived its epoch, the epoch of its sender. */
      readonly lateFrom?: number;
      readonly isDelayed: boolean;
      /** It made its receiver write or reply. */
      hasEffect?: boolean;
      /** It made its receiver truncate or delete a file. */
      hasDiscarded?: boolean;
      /** In a story, how often it arrives again, if nothing else follows on its link. */
      readonly repeats?: number;
    }
  /** The network has taken a message for `node`. */
  | {
      readonly kind: 'hold';
      readonly node: NodeName;
      readonly from: string;
      readonly body: unknown;
      readonly stalls: boolean;
      readonly arrives?: boolean;
    }
  | { readonly kind: 'kill' | 'power'; readonly node: NodeName; readonly disk: readonly FileImage[] }
  | { readonly kind: 'replace'; readonly node: NodeName }
  | ({ readonly kind: 'isolate' } & Omit<StepOf<'isolate'>, 'do'>)
  | { readonly kind: 'heal'; readonly delayed: number }
  | ({ readonly kind: 'role' } & Role)
);

/** A record starts with its name and random letters, so it can be recognized on a disk and in a message. */
export const RECORD_PATTERN = /(m\d+)-[A-Za-z]{16,}/g;

export function recordsIn(text: string): string[] {
  return [...text.matchAll(RECORD_PATTERN)].map(([, name]) => name!);
}
