/** Reads `rpk group describe --format json`. */
import { sum } from '@mqlab/core/support/lists.ts';
import * as v from 'valibot';
import type { Place } from './messages.ts';
import { setValue } from './samples.ts';
import { type Sheet, setOwner } from './sheet.ts';
import type { Transcript } from './transcript.ts';

const partitionSchema = v.object({
  topic: v.string(),
  partition: v.number(),
  current_offset: v.number(),
  log_start_offset: v.optional(v.number(), -1),
  log_end_offset: v.number(),
  lag: v.number(),
  member_id: v.optional(v.string()),
});
const groupSchema = v.object({
  group_name: v.string(),
  state: v.string(),
  members: v.number(),
  total_lag: v.number(),
  partitions: v.nullish(v.array(partitionSchema), []),
});

/** Returns false if the document is not such a list of groups. */
export function readRpk(sheet: Sheet, transcript: Transcript, place: Place, document: unknown): boolean {
  const { success, output } = v.safeParse(v.pipe(v.array(groupSchema), v.nonEmpty()), [document].flat());
  if (!success) return false;
  const row = transcript.rowFor(place, true);
  for (const { group_name: group, state, members, total_lag: total, partitions } of output) {
    sheet.groups.add(group);
    if (!sheet.wants(group)) continue;
    sheet.members.set(row, members);
    if (/Rebalanc/.test(state)) sheet.omit('during-rebalance', state, row);
    if (total > sum(partitions, ({ lag }) => Math.max(0, lag))) sheet.omit('missing-rows', `total_lag ${total}`, row);
    for (const each of partitions) {
      const track = sheet.track({ group, topic: each.topic, partition: each.partition, rest: '' });
      if (track === null) continue;
      setValue(track, 'committed', row, each.current_offset);
      setValue(track, 'start', row, each.log_start_offset);
      setValue(track, 'end', row, each.log_end_offset);
      setOwner(track, row, each.member_id === '' ? null : each.member_id);
    }
  }
  return true;
}
