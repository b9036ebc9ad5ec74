import { ErrorCode } from '../../protocol/errors.ts';
import { InitProducerId } from '../../protocol/messages/22-init-producer-id.ts';
import { handlerOf } from '../dispatch/handler.ts';

/**
 * InitProducerId 0–5. An idempotent producer gets a new id with epoch 0. A transactional producer gets its existing id
 * with a bumped epoch, which fences the previous producer. v3 adds the current id and epoch, so that a producer can
 * recover from an error (KIP-360). v4 adds PRODUCER_FENCED.
 */
const FENCED_SINCE = 4;
const NONE = -1;

export const initProducerIdHandler = handlerOf(InitProducerId, async (broker, request, call) => {
  const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request;
  const refuse = (errorCode: number) => ({ errorCode, producerId: NONE, producerEpoch: NONE });
  if ((producerId === NONE) !== (producerEpoch === NONE)) return refuse(ErrorCode.INVALID_REQUEST);
  if (transactionalId === null) {
    const newId = await broker.producerIds.take();
    if (newId === null) return refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    return { errorCode: ErrorCode.NONE, producerId: newId, producerEpoch: 0 };
  }
  const expected = producerId === NONE ? null : { producerId, producerEpoch };
  const answer = await broker.transactions.initProducerId(transactionalId, transactionTimeoutMs, expected);
  const isFenced = answer.errorCode === ErrorCode.PRODUCER_FENCED && call.apiVersion < FENCED_SINCE;
  return isFenced ? refuse(ErrorCode.INVALID_PRODUCER_EPOCH) : answer;
});
