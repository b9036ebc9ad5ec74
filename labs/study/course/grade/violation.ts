/** The ways in which a program that follows the protocol can fail a stage. */

/** The numbers in the stages' texts. */
export const LIMITS = {
  fsyncs: 75,
  latency: 100,
  'disk-bytes': 1_600_000,
  files: 50,
  'appended-bytes': 8_000_000,
  'recovery-bytes': 200_000,
  'fetch-bytes': 16_000,
  'sent-bytes': 2_000_000,
} as const;
export type Cost = keyof typeof LIMITS;

/** In simulated time. */
export const RESPONSE_MS_MAX = 2000;

/** `records` are the names of the records concerned. */
export type Finding = { readonly records?: readonly string[] } & (
  | { readonly kind: 'lost'; readonly end: number; readonly promisedEnd: number; readonly isReplicated: boolean }
  | { readonly kind: 'duplicate' | 'overwritten' | 'reordered'; readonly offsets: readonly number[] }
  | { readonly kind: 'corrupt'; readonly offset: number; readonly text: string; readonly expected?: string }
  | { readonly kind: 'wrong-partition'; readonly partition: number; readonly expected: number }
  | {
      readonly kind: 'too-long';
      readonly partition: number;
      readonly end: number;
      readonly sent: number;
      readonly hasOthers: boolean;
    }
  | { readonly kind: 'deleted-early'; readonly start: number; readonly end: number; readonly retention: number }
  | { readonly kind: 'over-max' | 'empty-fetch' | 'outside-disk' }
  | { readonly kind: 'out-of-range'; readonly offset: number; readonly start: number; readonly end: number }
  | { readonly kind: 'premature'; readonly node: string }
  | { readonly kind: 'no-reply'; readonly request: string }
  | { readonly kind: 'unexpected-error' | 'missing-error'; readonly request: string; readonly error: string }
  | {
      readonly kind: 'unstable-route' | 'route-range';
      readonly key: string;
      readonly partition: number;
      readonly other: number;
    }
  | { readonly kind: 'unused-partition'; readonly partition: number }
  | { readonly kind: 'reused-generation'; readonly generation: number; readonly earlier: number }
  | { readonly kind: 'wrong-committed'; readonly offset: number; readonly expected: readonly number[] }
  | { readonly kind: Cost; readonly actual: number }
);

export class Violation extends Error {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.kind);
    this.finding = finding;
  }
}

/** @throws Violation unless the reply has exactly this error, or none if none is expected. */
export function requireError(request: string, { error }: { readonly error?: string }, expected?: string): void {
  if (error === expected) return;
  throw new Violation(
    expected === undefined
      ? { kind: 'unexpected-error', request, error: error! }
      : { kind: 'missing-error', request, error: expected },
  );
}
