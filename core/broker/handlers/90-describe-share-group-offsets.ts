import { DescribeShareGroupOffsets } from '../../protocol/messages/90-describe-share-group-offsets.ts';
import { featureHandlerOf } from '../dispatch/handler.ts';
import { describeShareGroupOffsets } from '../groups/share-group-requests.ts';
import { endOffsets } from '../shares/end-offsets.ts';

/**
 * DescribeShareGroupOffsets 0–1: returns the start offsets of share groups. v1 adds the lag behind the high watermark
 * (KIP-1226).
 */
export const describeShareGroupOffsetsHandler = featureHandlerOf(
  'share.version',
  DescribeShareGroupOffsets,
  (broker, request) => describeShareGroupOffsets(broker.groups, request, endOffsets(broker)),
);
