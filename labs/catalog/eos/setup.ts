/** The setup of the application in a scenario. `SOUND` is correct, and each `before` scenario changes one field. */
import type { Setup } from './app/read-process-write.ts';

export interface EosSetup {
  readonly transactions: boolean;
  readonly setup: Setup;
  /** The transactional.id is per process, per input partition, or random at each start. */
  readonly ids: 'by-process' | 'by-partition' | 'random';
  /** When a per-partition id is initialized: before the consumer fetches its position, or at the first record. */
  readonly takeOver: 'before-position' | 'at-first-record';
  readonly reader: 'read_committed' | 'read_uncommitted';
  readonly lookBack: 'read_committed' | 'read_uncommitted';
  readonly mails: boolean;
  /** 1: a client from before KIP-890. */
  readonly transactionVersionMax?: 1;
  readonly transactionTimeoutMs?: number;
  /** Requests of earlier transactions may be delayed. */
  readonly lateRequests: boolean;
  /** An operator aborts hanging transactions. */
  readonly operator: boolean;
}

export const SOUND: EosSetup = {
  transactions: true,
  setup: { offsets: 'as-member', afterAbort: 'seek-back', mails: false, looksBack: false },
  ids: 'by-process',
  takeOver: 'before-position',
  reader: 'read_committed',
  lookBack: 'read_committed',
  mails: false,
  lateRequests: false,
  operator: false,
};

export function withSetup(change: Partial<EosSetup['setup']>, rest: Partial<EosSetup> = {}): EosSetup {
  return { ...SOUND, ...rest, setup: { ...SOUND.setup, ...change } };
}
