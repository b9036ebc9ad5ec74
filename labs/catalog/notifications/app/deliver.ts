/** Ways in which a worker hands one mail to the provider. The offset is committed afterward. */

export interface Mail {
  readonly id: string;
  /** Whether it belongs to a campaign. Otherwise it is a login code. */
  readonly isBulk: boolean;
  readonly expiresAtMs: number;
}

/** After a timeout, the provider may or may not have sent the mail. */
export type SendResult = 'accepted' | 'throttled' | 'timeout';

export interface Worker {
  /** One request to the provider. */
  readonly send: (mail: Mail, options?: { readonly idempotencyKey: string }) => Promise<SendResult>;
  /** Waits for a token of the campaign's bucket, which refills more slowly than the provider's. */
  readonly takeBulkToken: () => Promise<void>;
  /** Exponential backoff with jitter. */
  readonly backOff: (attempt: number) => Promise<void>;
  readonly isExpired: (mail: Mail) => boolean;
  /** A table of ids that survives a crash. */
  readonly sent: { has(mail: Mail): Promise<boolean>; add(mail: Mail): Promise<void> };
}

export type Deliver = (worker: Worker, mail: Mail) => Promise<void>;

export const retryAtFullSpeed: Deliver = async ({ send, backOff, isExpired }, mail) => {
  // #excerpt full-speed
  for (let attempt = 0; !isExpired(mail); attempt++) {
    if ((await send(mail)) === 'accepted') return;
    await backOff(attempt);
  }
  // #end
};

export const capAndRetryWithKey: Deliver = async ({ send, takeBulkToken, backOff, isExpired }, mail) => {
  // #excerpt capped
  for (let attempt = 0; !isExpired(mail); attempt++) {
    if (mail.isBulk) await takeBulkToken(); // retries count too
    if ((await send(mail, { idempotencyKey: mail.id })) === 'accepted') return;
    await backOff(attempt);
  }
  // #end
};

/** At-least-once delivery. */
export const sendThenRecord: Deliver = async (worker, mail) => {
  if (await worker.sent.has(mail)) return;
  await retryAtFullSpeed(worker, mail);
  await worker.sent.add(mail);
};

/** At-most-once delivery: only a request that was certainly rejected is retried. */
export const recordThenSend: Deliver = async ({ sent, send, backOff, isExpired }, mail) => {
  if (await sent.has(mail)) return;
  await sent.add(mail);
  for (let attempt = 0; !isExpired(mail) && (await send(mail)) === 'throttled'; attempt++) await backOff(attempt);
};
