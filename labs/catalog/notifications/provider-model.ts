/**
 * A model of a mail provider: one rate limit for the whole account, and idempotency keys that it keeps for a while.
 *
 * Invariant: it treats login codes and campaign mails alike. Each mail that it sends is an effect in the history.
 */
import { TokenBucket } from '@mqlab/core/broker/quotas/token-bucket.ts';
import type { Life } from '../../kit/application/members.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { SendResult, Worker } from './app/deliver.ts';

export const PROVIDER_PER_SECOND = 5;
const THROTTLED = 'POST mail: 429';
/** The goal that a run reaches when the provider recognizes a retry. */
export const DEDUPLICATED = 'POST mail: known key';
const ONE_WAY_MS = 20;
const TIMEOUT_MS = 200;

export class ProviderModel {
  readonly #context: RunContext;
  readonly #keyRetentionMs: number;
  /** It allows a burst of one second's requests. */
  readonly #bucket = new TokenBucket({ samples: 1, sampleMs: 1_000 });
  readonly #keyExpiresAtMs = new Map<string, number>();

  constructor(context: RunContext, keyRetentionMs: number) {
    this.#context = context;
    this.#keyRetentionMs = keyRetentionMs;
  }

  /** The request and the response each pass a fault point. A pending `life.failure` loses the next of them. */
  connect(life: Life): Worker['send'] {
    const arrives = async (): Promise<boolean> => {
      await life.workFor(ONE_WAY_MS);
      const { failure } = life;
      life.failure = null;
      return failure === null;
    };
    return async ({ id }, options) => {
      if (await arrives()) {
        const result = this.#handle(life.name, id, options?.idempotencyKey);
        if (await arrives()) return result;
      }
      await life.sleep(TIMEOUT_MS);
      this.#context.recorder.note(life.name, { type: 'store', text: 'POST mail: timeout', value: id });
      return 'timeout';
    };
  }

  #handle(caller: string, value: string, key: string | undefined): SendResult {
    const { recorder, target } = this.#context;
    const nowMs = target.clock.monotonic();
    this.#bucket.take(1, PROVIDER_PER_SECOND, nowMs);
    if (this.#bucket.throttleMs(PROVIDER_PER_SECOND, nowMs) > 0) {
      // A rejected request costs no token.
      this.#bucket.take(-1, PROVIDER_PER_SECOND, nowMs);
      recorder.note(caller, { type: 'store', text: THROTTLED, value });
      return 'throttled';
    }
    if (key !== undefined && nowMs < (this.#keyExpiresAtMs.get(key) ?? 0)) {
      recorder.note(caller, { type: 'store', text: DEDUPLICATED, value });
      recorder.reach(DEDUPLICATED);
      return 'accepted';
    }
    if (key !== undefined) this.#keyExpiresAtMs.set(key, nowMs + this.#keyRetentionMs);
    recorder.note(caller, { type: 'effect', key: value, value, generation: -1 });
    return 'accepted';
  }
}
