import { compileTopicRegex } from '../../groups/topic-regex.ts';
import { ErrorCode } from '../../protocol/errors.ts';
import { ListTransactions } from '../../protocol/messages/66-list-transactions.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * ListTransactions 0–2: lists the transactional ids that this broker coordinates. Filters are state, producer id,
 * duration (v1+), and an RE2 pattern that must match the whole id (v2+).
 */
export const listTransactionsHandler = handlerOf(ListTransactions, (broker, request) => {
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
  const matcher = transactionalIdPattern ? compileTopicRegex(transactionalIdPattern).matcher : undefined;
  if (matcher === null) {
    return { errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION, unknownStateFilters: [], transactionStates: [] };
  }
  const { errorCode, unknownStates, transactions } = broker.transactions.list({
    states: stateFilters,
    producerIds: producerIdFilters,
    durationMs: durationFilter,
    pattern: matcher === undefined ? null : { test: matcher.matches },
  });
  return {
    errorCode,
    unknownStateFilters: unknownStates,
    transactionStates: transactions.map(({ transactionalId, producerId, state }) => ({
      transactionalId,
      producerId,
      transactionState: state,
    })),
  };
});
