/** Produce: validates each batch as the broker does, and passes its records to the learner's program. */
import { type Handler, handlerOf, NoResponse } from '@mqlab/core/broker/dispatch/handler.ts';
import { isProduceFrame } from '@mqlab/core/broker/handlers/00-produce.ts';
import { validateBatch } from '@mqlab/core/log/append-validation.ts';
import { failedWrite, problemOf } from '@mqlab/core/protocol/error-responses.ts';
import { ErrorCode } from '@mqlab/core/protocol/errors.ts';
import { Produce } from '@mqlab/core/protocol/messages/00-produce.ts';
import { recordsOf } from '@mqlab/core/protocol/record.ts';
import type { RecordBatch } from '@mqlab/core/protocol/record-batch.ts';
import type { Logs } from './logs.ts';
import { encodeRecord } from './record-text.ts';
import { mapPartitions } from './topic-results.ts';

const TOPIC_IDS_SINCE = 13;

export function produceHandler(logs: Logs, deduplicates: boolean): Handler {
  return handlerOf(Produce, async ({ image, settings, clock }, { acks, topicData }, call) => {
    call.connection.pipeline?.(isProduceFrame);
    const isById = call.apiVersion >= TOPIC_IDS_SINCE;
    const topics = topicData.map(({ partitionData, ...topic }) => ({ ...topic, partitions: partitionData }));
    // The bytes of the request are valid only until the first await.
    const results = await mapPartitions(topics, async ({ name, topicId }, { index, records }) => {
      const failed = (errorCode: number) => failedWrite(index, problemOf(errorCode));
      if (Math.abs(acks) > 1) return failed(ErrorCode.INVALID_REQUIRED_ACKS);
      const topic = isById ? image.topicById(topicId) : image.topics.get(name);
      const log = logs.find(topic, index, isById);
      if (typeof log === 'number') return failed(log);
      const checked = validateBatch(
        records ?? Buffer.alloc(0),
        'client',
        settings.logConfigOf(topic!.name),
        clock.now(),
      );
      if (checked.kind === 'rejected') return { ...failed(checked.errorCode), errorMessage: checked.message };
      const { batch, logAppendTimeMs } = checked;
      if (batch.isTransactional) return failed(ErrorCode.INVALID_TXN_STATE);
      const result = await log.append({
        ...(deduplicates && batch.hasProducerId ? identityOf(batch) : {}),
        records: Array.from(recordsOf(batch), encodeRecord),
      });
      if (typeof result === 'number') return failed(result);
      return { ...failed(ErrorCode.NONE), errorMessage: null, baseOffset: result.offset, logAppendTimeMs };
    });
    if (acks !== 0)
      return { responses: results.map(({ partitions, ...topic }) => ({ ...topic, partitionResponses: partitions })) };
    // acks=0 has waited for the program too, which is the backpressure on its connection.
    const failure = results.flatMap(({ partitions }) => partitions).find((each) => each.errorCode !== ErrorCode.NONE);
    return new NoResponse(failure === undefined ? null : `produce with acks=0 failed: ${failure.errorMessage}`);
  });
}

/** Sequence numbers start at 0 in each epoch, so the program sees each epoch as another producer. */
function identityOf(batch: RecordBatch): { producer: string; sequence: number } {
  return { producer: `${batch.producerId}-${batch.producerEpoch}`, sequence: batch.baseSequence };
}
