/**
 * Wraps a consumer's stores and client, so that each call has fault points before and after it and is recorded.
 *
 * A request that was sent takes effect even if the consumer then crashes or pauses. An effect in a transaction is
 * recorded at its commit.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';
import type { Life } from '../../kit/application/members.ts';
import { endCall } from '../../kit/application/recorded-send.ts';
import type { ConsumerDriver } from '../../kit/drivers/driver.ts';
import type { Call, Recorder, StoreAnswer, StoreData } from '../../kit/history/history.ts';
import {
  type Database,
  type DatabaseSession,
  inTransaction,
  isGivenUp,
  type KeyValueSession,
  type KeyValueStore,
  type SqlResult,
} from '../../kit/stores/store.ts';
import { noProgress, type Progress } from './progress.ts';
import {
  INSERT_PAYMENT,
  LOOK_UP_PAYMENT,
  UPDATE_PAYMENT,
  UPSERT_ADD,
  UPSERT_PAYMENT,
} from './strategies/primary-key.ts';
import { type Order, readOrder, type Stores } from './strategies/strategy.ts';
import { INSERT_PROCESSED } from './strategies/unique-constraint.ts';

/** A consumer's uncommitted records, and its progress on the current one. */
export interface InHand {
  flights: readonly Order[];
  progress: Progress;
}

/** What counts as the effect: rows of the payments table (`departures`), `redis` keys, or `notices` outside the database. */
export type EffectKind = 'departures' | 'redis' | 'notices';

const EFFECTS_IN_DATABASE: ReadonlySet<string> = new Set([INSERT_PAYMENT, UPDATE_PAYMENT, UPSERT_PAYMENT, UPSERT_ADD]);
const EFFECTS_IN_REDIS = /^(departure|latest|newest):/;

export interface LinkSettings {
  readonly life: Life;
  readonly inHand: InHand;
  readonly recorder: Recorder;
  /** The clock of the stores, and the one-way latency to them. */
  readonly clock: Clock;
  readonly storeMs: number;
  readonly effect: EffectKind;
  /** Returns the record's value for a flight id. */
  readonly recordOf: (id: string) => string;
  readonly generation: () => number;
}

/** `settled` runs in the step in which the request took effect. */
async function request<T>(
  { life, clock, storeMs }: LinkSettings,
  perform: () => Promise<T>,
  settled: (result: T | Error) => void,
): Promise<T> {
  await sleep(clock, storeMs);
  let result: T | Error;
  try {
    result = await perform();
  } catch (error) {
    result = error as Error;
  }
  settled(result);
  await life.strike();
  await life.sleep(storeMs);
  if (result instanceof Error) throw result;
  return result;
}

function effectCall({ life, inHand, recorder, recordOf, generation }: LinkSettings, id: string): Call {
  const key = inHand.flights.find((flight) => flight.id === id)?.airport ?? null;
  return recorder.invoke(life.name, { type: 'effect', key, value: recordOf(id), generation: generation() });
}

/** A short description of a statement. */
function statementText(sql: string, id: unknown): string {
  const words = /^(SELECT .* FROM|INSERT INTO|UPDATE|DELETE FROM) (\w+)/.exec(sql);
  // Histories keep the table's earlier name, so that old replay tokens have the same hash.
  const table = words?.[2] === 'payments' ? 'departures' : words?.[2];
  const verb = words === null ? sql : `${words[1]!.replace(/^SELECT .* FROM/, 'SELECT FROM')} ${table}`;
  return id === undefined ? verb : `${verb} ${id}`;
}

export function linkDatabase(session: DatabaseSession, settings: LinkSettings): Database {
  const { life, inHand, recorder } = settings;
  /** Effects and ids of the open transaction. */
  let pending: { effects: string[]; id: boolean } | null = null;

  const ask = async (
    text: string,
    id: string | undefined,
    perform: () => Promise<SqlResult>,
    apply: (result: SqlResult) => void,
    answerOf: (result: SqlResult) => StoreAnswer | undefined = () => undefined,
  ) => {
    await life.step();
    const asked: StoreData = { type: 'store', text, ...(id === undefined ? {} : { value: settings.recordOf(id) }) };
    const call = recorder.invoke(life.name, asked);
    return request(settings, perform, (result) => {
      if (result instanceof Error) recorder.fail(call, result.message);
      else {
        const answer = answerOf(result);
        recorder.ok(call, answer === undefined ? asked : { ...asked, answer });
        apply(result);
      }
    });
  };

  const query = async (sql: string, values: readonly (string | number | null)[] = []): Promise<SqlResult> => {
    const id = values[0] === undefined ? undefined : String(values[0]);
    const isEffect = settings.effect === 'departures' && EFFECTS_IN_DATABASE.has(sql) && id !== undefined;
    if (isEffect && pending === null) {
      await life.step();
      const call = effectCall(settings, id);
      return request(
        settings,
        () => session.query(sql, values),
        (result) => {
          if (result instanceof Error) recorder.fail(call, result.message);
          else {
            recorder.ok(call);
            inHand.progress.effect = true;
          }
        },
      );
    }
    return ask(
      statementText(sql, id),
      id,
      () => session.query(sql, values),
      ({ changes }) => {
        if (sql === LOOK_UP_PAYMENT) inHand.progress.checked = true;
        const isId = sql === INSERT_PROCESSED && changes > 0;
        if (pending !== null) {
          if (isEffect) pending.effects.push(id);
          if (isId) pending.id = true;
        } else if (isId) inHand.progress.id = true;
        if (sql === INSERT_PROCESSED && changes === 0) inHand.progress.checked = true;
      },
      ({ rows, changes }) => {
        if (sql === LOOK_UP_PAYMENT) return rows.length === 0 ? 'none' : 'found';
        if (sql === INSERT_PROCESSED) return changes === 0 ? 'refused' : 'written';
        return undefined;
      },
    );
  };

  const nothing = async (perform: () => Promise<void>): Promise<SqlResult> => {
    await perform();
    return { rows: [], changes: 0 };
  };

  return {
    query,
    transaction: (body) =>
      inTransaction(
        {
          query,
          begin: async () => {
            await ask(
              'BEGIN',
              undefined,
              () => nothing(() => session.begin()),
              () => {
                pending = { effects: [], id: false };
                inHand.progress.open = true;
              },
            );
          },
          commit: async () => {
            const { effects, id } = pending!;
            await life.step();
            const store = effects.length === 0 ? recorder.invoke(life.name, { type: 'store', text: 'COMMIT' }) : null;
            const calls = effects.map((effect) => effectCall(settings, effect));
            await request(
              settings,
              () => nothing(() => session.commit()),
              (result) => {
                pending = null;
                inHand.progress.open = false;
                for (const call of store === null ? calls : [store]) {
                  if (result instanceof Error) recorder[isGivenUp(result) ? 'fail' : 'info'](call, result.message);
                  else recorder.ok(call);
                }
                if (result instanceof Error) return;
                if (effects.length > 0 || settings.effect !== 'departures')
                  inHand.progress.effect ||= effects.length > 0;
                if (id) inHand.progress.id = true;
              },
            );
          },
          rollback: async () => {
            await ask(
              'ROLLBACK',
              undefined,
              () => nothing(() => session.rollback()),
              () => {
                pending = null;
                inHand.progress.open = false;
              },
            );
          },
        },
        body,
      ),
  };
}

export function linkRedis(session: KeyValueSession, settings: LinkSettings): KeyValueStore {
  const { life, inHand, recorder, effect } = settings;

  const ask = async <T>(
    text: string,
    id: string,
    isEffect: boolean,
    perform: () => Promise<T>,
    apply: (result: T) => void,
    answerOf: (result: T) => StoreAnswer | undefined = () => undefined,
  ): Promise<T> => {
    await life.step();
    const asked: StoreData = { type: 'store', text, value: settings.recordOf(id) };
    const call = isEffect ? effectCall(settings, id) : recorder.invoke(life.name, asked);
    return request(settings, perform, (result) => {
      if (result instanceof Error) recorder.fail(call, result.message);
      else {
        const answer = isEffect ? undefined : answerOf(result);
        recorder.ok(call, answer === undefined ? call.data : { ...asked, answer });
        if (isEffect) inHand.progress.effect = true;
        apply(result);
      }
    });
  };
  /** Extracts the record id from a key such as `id:v0`, or else from the value. */
  const idOf = (key: string, value: string): string =>
    EFFECTS_IN_REDIS.test(key) ? (value.split(' ')[0] ?? '') : key.slice(key.indexOf(':') + 1);

  return {
    get: (key) =>
      ask(
        `GET ${key}`,
        idOf(key, ''),
        false,
        () => session.get(key),
        () => {
          inHand.progress.checked = true;
        },
        (value) => (value === null ? 'none' : 'found'),
      ),
    set: (key, value, options = {}) => {
      const words = `SET ${key} ${value}${options.onlyIfAbsent === true ? ' NX' : ''}${options.expireMs === undefined ? '' : ` PX ${options.expireMs}`}`;
      const isEffect = effect === 'redis' && EFFECTS_IN_REDIS.test(key);
      return ask(
        words,
        idOf(key, value),
        isEffect,
        () => session.set(key, value, options),
        (isSet) => {
          if (isSet && key.startsWith('id:')) inHand.progress.id = value === 'working' ? 'lease' : true;
          if (!isSet) inHand.progress.checked = true;
        },
        (isSet) => (options.onlyIfAbsent !== true ? undefined : isSet ? 'written' : 'refused'),
      );
    },
    append: (key, value) =>
      ask(
        `RPUSH ${key} ${value}`,
        value,
        effect === 'notices',
        () => session.append(key, value),
        () => {},
      ),
    setIfNewer: (key, version, value) =>
      ask(
        `SET ${key} ${value} if newer`,
        value,
        effect === 'redis',
        () => session.setIfNewer(key, version, value),
        () => {},
      ),
  };
}

export interface ConsumerLink extends LinkSettings {
  readonly group: string;
  readonly polled: (flights: readonly Order[]) => void;
  readonly committed: (offset: number) => void;
}

export function linkConsumer(consumer: ConsumerDriver, settings: ConsumerLink): ConsumerDriver {
  const { life, inHand, recorder, group } = settings;
  return {
    get generation() {
      return consumer.generation;
    },
    native: consumer.native,
    poll: async (maxWaitMs) => {
      inHand.flights = [];
      life.isBusy = false;
      const records = await consumer.poll(maxWaitMs);
      if (records.length === 0) return records;
      life.isBusy = true;
      recorder.note(life.name, { type: 'poll', records });
      inHand.progress = noProgress();
      inHand.flights = records.map(readOrder);
      settings.polled(inHand.flights);
      return records;
    },
    commit: async (offsets) => {
      await life.step();
      const calls = offsets.map((at) =>
        recorder.invoke(life.name, { type: 'commit', group, generation: consumer.generation, ...at }),
      );
      const answer = await consumer.commit(offsets);
      for (const call of calls) endCall(recorder, call, answer);
      if (answer.outcome === 'ok') {
        inHand.progress.committed = true;
        for (const { offset } of offsets) settings.committed(offset);
      }
      await life.step();
      return answer;
    },
    seek: (at) => consumer.seek(at),
    pause: (partitions) => consumer.pause(partitions),
    resume: (partitions) => consumer.resume(partitions),
    close: () => consumer.close(),
  };
}

/** Builds the stores that the application sees. */
export function linkStores(database: DatabaseSession, redis: KeyValueSession, settings: LinkSettings): Stores {
  return {
    database: linkDatabase(database, settings),
    redis: linkRedis(redis, settings),
    sleep: (ms) => settings.life.sleep(ms),
  };
}
