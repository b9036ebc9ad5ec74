/** Finds the step at which a consumer skipped a lost record that is still in the log. Pure. */
import { type CompleteCall, placeText } from '../../checkers/index-history.ts';
import { type FinalReadData, partitionName, type TopicPartition } from '../../history/history.ts';
import { overlaps } from './relevance.ts';
import type { Words } from './words.ts';

type Logged = FinalReadData['records'][number];

interface Skipping {
  readonly call: CompleteCall;
  /** What the story adds to that step. */
  readonly text: string;
}

export function skippingStep(calls: readonly CompleteCall[], place: Logged, words: Words): Skipping | undefined {
  return skippingAssignment(calls, place, words) ?? skippingFetch(calls, place, words);
}

/** The assignment after which a group without offsets began to read behind the record. */
function skippingAssignment(calls: readonly CompleteCall[], place: Logged, words: Words): Skipping | undefined {
  const id = place.value;
  const isHere = (at: TopicPartition): boolean => overlaps([at], [place]);
  const sent = calls.flatMap(({ data, end }) =>
    data.type === 'send' && data.offset !== undefined && isHere(data as TopicPartition) ? { ...data, end: end! } : [],
  );
  const { end: sentAt = 0 } = sent.find(({ value }) => value === id) ?? {};
  const call = calls.find(
    ({ data, start }) => data.type === 'assign' && start > sentAt && data.partitions.some(isHere),
  );
  const hasOtherCause = ({ data, start }: CompleteCall): boolean =>
    data.type === 'poll'
      ? data.records.some((at) => isHere(at) && (at.value === id || (at.offset < place.offset && start > call!.start)))
      : (data.type === 'seek' || (data.type === 'commit' && start < call!.start)) && isHere(data);
  if (call === undefined || calls.some(hasOtherCause)) return undefined;
  const { offset = place.offset } = sent.findLast(({ end }) => end < call.start) ?? {};
  return { call, text: words.startsAtEnd(placeText({ ...place, offset: offset + 1 })) };
}

/** The first Fetch of an imported client that starts behind the record, if no client has fetched it. */
function skippingFetch(calls: readonly CompleteCall[], place: Logged, words: Words): Skipping | undefined {
  if (
    calls.some(
      ({ data }) =>
        data.type === 'poll' &&
        data.isOnWire &&
        data.records.some(({ value, topic }) => value === place.value && topic === place.topic),
    )
  )
    return undefined;
  const start = `Fetch from ${partitionName(place.topic, place.partition)}@`;
  const call = calls.find(
    ({ data }) =>
      data.type === 'store' &&
      data.isOnWire &&
      data.text.startsWith(start) &&
      Number(data.text.slice(start.length)) > place.offset,
  );
  return call && { call, text: words.skips(place.value, placeText(place)) };
}
