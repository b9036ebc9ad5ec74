import { ErrorCode } from '../../protocol/errors.ts';
import { EndTxn } from '../../protocol/messages/26-end-txn.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * EndTxn 0–5: commits or aborts a transaction. The response is sent once the decision is committed; the markers follow.
 * v2 adds PRODUCER_FENCED; v5 bumps the epoch and returns it, also for a retry (KIP-890).
 */
const FENCED_SINCE = 2;
const RAISES_EPOCH_SINCE = 5;

export const endTxnHandler = handlerOf(EndTxn, async (broker, request, { apiVersion }) => {
  const { transactionalId, producerId, producerEpoch, committed } = request;
  const producer = { producerId, producerEpoch };
  const version = apiVersion >= RAISES_EPOCH_SINCE ? 2 : 0;
  const answer = await broker.transactions.endTransaction(transactionalId, producer, committed, version);
  const isFenced = answer.errorCode === ErrorCode.PRODUCER_FENCED && apiVersion < FENCED_SINCE;
  return isFenced ? { ...answer, errorCode: ErrorCode.INVALID_PRODUCER_EPOCH } : answer;
});
