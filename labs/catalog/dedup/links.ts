/**
 * Connects a strategy to the kit's recorded calls, and tracks its progress on the current record.
 *
 * The strategy labels its calls (`Purpose`). An effect or a mark in a transaction counts from the commit.
 */
import { overrideConsumer, recordedConsumer } from '../../kit/application/recorded-clients.ts';
import { type StoreEffect, type StoreLink, type StoreRequest, storeCall } from '../../kit/application/store-call.ts';
import type { ConsumerDriver } from '../../kit/drivers/driver.ts';
import {
  type DatabaseSession,
  inTransaction,
  isGivenUp,
  type KeyValueSession,
  type SqlResult,
} from '../../kit/stores/store.ts';
import { noProgress, type Progress } from './progress.ts';
import { type LabeledSql, type Order, type Purpose, readOrder, type Stores } from './strategies/strategy.ts';

/** A consumer's uncommitted records, and its progress on the current one. */
export interface InHand {
  flights: readonly Order[];
  current?: Order;
  progress: Progress;
}

interface LinkSettings extends StoreLink {
  readonly inHand: InHand;
  /** Returns the record's value for an order id. */
  readonly recordOf: (id: string) => string;
}

interface Request<Result> extends StoreRequest<Result> {
  /** Updates the progress when the store has executed the request, before the next fault point. */
  readonly track?: (result: Result, progress: Progress) => void;
}

function call<Result>(settings: LinkSettings, request: Request<Result>): Promise<Result> {
  const onExecuted = (result: Result): void => {
    const { progress } = settings.inHand;
    if (request.effects?.length) progress.effect = true;
    request.track?.(result, progress);
  };
  return storeCall(settings, { ...request, onExecuted });
}

function effectsOf({ inHand, recordOf }: LinkSettings, { effect: id }: Purpose = {}): StoreEffect[] {
  if (id === undefined) return [];
  return [{ key: inHand.flights.find((order) => order.id === id)?.airport ?? null, value: recordOf(id) }];
}

/** Shortens a statement for timelines. */
function statementText(sql: string, id: unknown): string {
  const words = /^(SELECT .* FROM|INSERT INTO|UPDATE|DELETE FROM) (\w+)/.exec(sql);
  // This name is part of the history hash, which the recorded stories and reports pin.
  const table = words?.[2] === 'payments' ? 'departures' : words?.[2];
  const verb = words === null ? sql : `${words[1]!.replace(/^SELECT .* FROM/, 'SELECT FROM')} ${table}`;
  return id === undefined ? verb : `${verb} ${id}`;
}

function linkDatabase(session: DatabaseSession, settings: LinkSettings): Stores['database'] {
  /** What the open transaction has written. */
  let pending: { effects: StoreEffect[]; id: boolean } | null = null;
  const setOpen = (isOpen: boolean): void => {
    pending = isOpen ? { effects: [], id: false } : null;
    settings.inHand.progress.open = isOpen;
  };

  const query: LabeledSql['query'] = (sql, values = [], purpose = {}) => {
    const [id] = values;
    const effects = effectsOf(settings, purpose);
    return call<SqlResult>(settings, {
      text: statementText(sql, id),
      value: id === undefined ? undefined : settings.recordOf(String(id)),
      effects: pending === null ? effects : [],
      perform: () => session.query(sql, values),
      answer: ({ rows, changes }) => {
        if (purpose.check) return rows.length === 0 ? 'none' : 'found';
        if (purpose.mark) return changes === 0 ? 'refused' : 'written';
        return undefined;
      },
      track: ({ changes }, progress) => {
        pending?.effects.push(...effects);
        if (purpose.mark && changes > 0) (pending ?? progress).id = true;
        else if (purpose.mark || purpose.check) progress.checked = true;
      },
    });
  };
  const begin = (): Promise<void> =>
    call(settings, { text: 'BEGIN', perform: () => session.begin(), track: () => setOpen(true) });
  const rollback = (): Promise<void> =>
    call(settings, { text: 'ROLLBACK', perform: () => session.rollback(), track: () => setOpen(false) });
  const commit = (): Promise<void> => {
    const { effects, id } = pending!;
    return call(settings, {
      text: 'COMMIT',
      effects,
      perform: () => session.commit(),
      isUncertain: (error) => !isGivenUp(error),
      track: (_, progress) => {
        setOpen(false);
        if (id) progress.id = true;
      },
    }).catch((error: unknown) => {
      setOpen(false);
      throw error;
    });
  };
  return { query, transaction: (body) => inTransaction({ query, begin, commit, rollback }, body) };
}

function linkRedis(session: KeyValueSession, settings: LinkSettings): Stores['redis'] {
  const command = <Result>(request: Request<Result>, purpose?: Purpose): Promise<Result> =>
    call(settings, { ...request, value: settings.inHand.current?.text, effects: effectsOf(settings, purpose) });
  return {
    get: (key) =>
      command({
        text: `GET ${key}`,
        perform: () => session.get(key),
        answer: (value) => (value === null ? 'none' : 'found'),
        track: (_, progress) => {
          progress.checked = true;
        },
      }),
    set: (key, value, { onlyIfAbsent, expireMs, ...purpose } = {}) =>
      command(
        {
          text: `SET ${key} ${value}${onlyIfAbsent ? ' NX' : ''}${expireMs === undefined ? '' : ` PX ${expireMs}`}`,
          perform: () => session.set(key, value, { onlyIfAbsent, expireMs }),
          answer: onlyIfAbsent ? (isSet) => (isSet ? 'written' : 'refused') : undefined,
          track: (isSet, progress) => {
            if (!isSet) progress.checked = true;
            else if (purpose.mark) progress.id = purpose.mark;
          },
        },
        purpose,
      ),
    append: (key, value, purpose) =>
      command({ text: `RPUSH ${key} ${value}`, perform: () => session.append(key, value) }, purpose),
    setIfNewer: (key, version, value, purpose) =>
      command(
        { text: `SET ${key} ${value} if newer`, perform: () => session.setIfNewer(key, version, value) },
        purpose,
      ),
  };
}

export interface ConsumerLink extends LinkSettings {
  readonly group: string;
  readonly polled: (flights: readonly Order[]) => void;
  readonly committed: (offset: number) => void;
}

/** A recorded consumer with a fault point before and after each commit. */
export function linkConsumer(consumer: ConsumerDriver, settings: ConsumerLink): ConsumerDriver {
  const { life, inHand, recorder, group } = settings;
  const recorded = recordedConsumer(consumer, group, {
    recorder,
    process: life.name,
    withGeneration: true,
    onHolding: (isHolding) => {
      life.isBusy = isHolding;
      if (!isHolding) inHand.flights = [];
    },
    onPolled: (records) => {
      inHand.progress = noProgress();
      inHand.flights = records.map(readOrder);
      settings.polled(inHand.flights);
    },
  });
  return overrideConsumer(recorded, {
    commit: async (offsets) => {
      await life.step();
      const answer = await recorded.commit(offsets);
      if (answer.outcome === 'ok') {
        inHand.progress.committed = true;
        for (const { offset } of offsets) settings.committed(offset);
      }
      await life.step();
      return answer;
    },
  });
}

/** Builds the stores that the application sees. */
export function linkStores(database: DatabaseSession, redis: KeyValueSession, settings: LinkSettings): Stores {
  return {
    database: linkDatabase(database, settings),
    redis: linkRedis(redis, settings),
    sleep: (ms) => settings.life.sleep(ms),
  };
}
