/**
 * DUPLICATE: one value at two offsets of one topic. A value forwarded to another topic is not a duplicate. A value that
 * the application sent twice is, and the evidence names both sends.
 */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { partitionName } from '../history/history.ts';
import { oneCheck } from './check.ts';
import { placeText } from './index-history.ts';

export const duplicate = oneCheck('DUPLICATE', (index, findings) => {
  for (const [value, places] of index.placesOf) {
    if (places.length < 2) continue;
    const byTopic = groupBy(places, ({ topic }) => topic);
    for (const group of byTopic.values()) {
      if (group.length < 2) continue;
      const seen = group.map((place) => {
        const log = index.partitions.get(partitionName(place.topic, place.partition))!;
        return log.at.get(place.offset)!.find((sighting) => sighting.value === value)!.firstSeen;
      });
      const send = index.sendOf.get(value);
      findings.add(
        { operations: [...(send === undefined ? [] : [send.start]), ...seen], values: [value], places: group },
        () => `${value} is stored at ${group.map(placeText).join(' and at ')}.`,
      );
    }
  }
});
