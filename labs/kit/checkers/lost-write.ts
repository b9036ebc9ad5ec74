/**
 * LOST-WRITE: no read returned an acknowledged value, although a later value in its partition was read.
 * UNSEEN: an acknowledged value was not read by the end, and neither was any later one. Only the final read makes this
 * certain.
 *
 * Records deleted by retention and sends with an unknown outcome are never reported.
 */
import { partitionName } from '../history/history.ts';
import { familyCheck } from './check.ts';
import { isAcknowledged, placeText } from './index-history.ts';

export const lostWrite = familyCheck(['LOST-WRITE', 'UNSEEN'], (index, findings) => {
  for (const send of index.sends) {
    if (!isAcknowledged(index, send) || index.readOf.has(send.data.value)) continue;
    const { topic, partition, offset, value } = send.data;
    const operations = [send.start, send.end!];
    const log = partition === undefined ? undefined : index.partitions.get(partitionName(topic, partition));
    if (log !== undefined && offset !== undefined && offset < log.logStartOffset) continue;
    const place = partition === undefined || offset === undefined ? null : { topic, partition, offset };
    const places = place === null ? [] : [place];
    if (log !== undefined && place !== null && log.readMax >= place.offset) {
      findings['LOST-WRITE'].add(
        { operations: [...operations, log.readMaxOperation], values: [value], places },
        () =>
          `${value} was acknowledged at ${placeText(place)}. Reads reached offset ${log.readMax} and never returned it.`,
      );
      continue;
    }
    const finalReads = [...index.partitions.values()].filter(
      (known) => known.topic === topic && known.finalRead !== null,
    );
    const final = log === undefined ? finalReads[0]?.finalRead : log.finalRead;
    const certain = final !== null && final !== undefined;
    findings.UNSEEN.add(
      { operations: certain ? [...operations, final.operation] : operations, values: [value], places, certain },
      () =>
        certain
          ? `${value} was acknowledged but is missing from the log at the end.`
          : `${value} was acknowledged but has not been read. The run had no final read.`,
    );
  }
});
