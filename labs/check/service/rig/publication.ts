/** A message as its producer has published it, for `--capture`. */
import type { ServiceCheck } from '../options.ts';

export interface Publication {
  /** Its topic, or each queue that it has reached, with the options that send a message the same way. */
  readonly routes: ReadonlyMap<string, ServiceCheck>;
  readonly key?: Buffer | null;
  readonly body: Buffer;
  /** Those that `--header` can send. */
  readonly headers: Readonly<Record<string, string>>;
  /** The rest, as `--properties` takes it. */
  readonly properties?: { readonly [name: string]: unknown; readonly headers?: Readonly<Record<string, unknown>> };
  /** One sentence for each thing that a check sends differently. */
  readonly notes: readonly string[];
}
