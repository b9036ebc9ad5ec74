/** What a service does with a bad message, and when its work fails. */

import { ordersIn } from '../parts.ts';
import { SqlError } from '../store/database.ts';
import { withRejections } from './rejections.ts';
import { isBad, type Message, throwIfFatal } from './sources.ts';
import { type Instance, work, writeEach } from './work.ts';

const ATTEMPTS_MAX = 4;
const BACKOFF_MS = { first: 100, max: 2000 };
const UNDEFINED_TABLE = '42P01';

type Result = 'finished' | 'dead-lettered' | 'redeliver';

/** @param messages One message, or a batch that succeeds or fails as a whole. */
export async function handle(instance: Instance, messages: readonly Message[]): Promise<Result> {
  const { service, source, stage } = instance;
  const { onError, handlerMs } = stage;
  const valid = messages.filter((each) => !isBad(each));
  if (stage.onBadMessage === 'dead-letter') for (const each of messages.filter(isBad)) await source.deadLetter(each);
  if (valid.length === 0) return 'finished';
  for (let attempts = 1; ; attempts++) {
    try {
      // A batch is cheaper per message than single messages.
      await service.sleep(handlerMs * Math.sqrt(valid.length) * (0.5 + service.random()));
      const step = onError === 'retry-table' && attempts > 1 ? storeForRetry : work;
      const attempt = () => withRejections(instance, ordersIn(...valid), attempts, () => step(instance, valid));
      await instance.guard(attempt, attempts > 1);
      return 'finished';
    } catch (error) {
      throwIfFatal(error);
      if (stage.audit === 'error-log') await logFailure(instance, valid, error).catch(() => {});
      if (drops(instance, error, attempts)) return 'finished';
      if (onError === 'exit') throw error;
    }
    if (onError === 'dead-letter' && attempts === ATTEMPTS_MAX) {
      for (const each of valid) await source.deadLetter(each);
      return 'dead-lettered';
    }
    await service.sleep(Math.min(BACKOFF_MS.first * 2 ** attempts, BACKOFF_MS.max));
    if (onError === 'redeliver') return 'redeliver';
  }
}

function storeForRetry(instance: Instance, messages: readonly Message[]): Promise<unknown> {
  return writeEach(instance, ordersIn(...messages), (sql, order) => sql.claim(instance.names.retries, order));
}

async function logFailure({ service }: Instance, messages: readonly Message[], error: unknown): Promise<void> {
  const entry = { error: String(error), logged_at: new Date(service.wall()).toISOString() };
  for (const { id } of ordersIn(...messages)) await service.db.insert('processing_errors', { order_id: id, ...entry });
}

function drops({ stage: { bug } }: Instance, error: unknown, attempts: number): boolean {
  if (bug === 'drops-on-missing-table') return error instanceof SqlError && error.code === UNDEFINED_TABLE;
  return bug === 'swallowed-error' || (bug === 'gives-up-retrying' && attempts === ATTEMPTS_MAX);
}
