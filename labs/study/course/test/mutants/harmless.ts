/** The mutants that still meet the texts of their stages, by reason. The reasons are model-labelled. */
const BY_REASON: readonly (readonly [reason: string, ...mutants: string[]])[] = [
  ['The checksum is written and compared in another base, and still has eight digits.', '3 entries.cjs top: 16 => 17'],
  [
    'A line break at position 0 ends the entries either way, because an empty line has no checksum.',
    "3 entries.cjs decode: (end = bytes.indexOf('\\n', start)) >= 0 => (end = bytes.indexOf('\\n', start)) > 0",
    '3 entries.cjs decode: 0 => 1 (2)',
  ],
  [
    'A timer fires 1 ms earlier or later.',
    '4 broker.cjs produce: 0 => 1 (2)',
    '8 partition.cjs produce: 0 => 1',
    '8 replica.cjs top: 20 => 21',
    '8 replica.cjs top: 20 => 19',
    '8 replica.cjs role: 0 => 1',
  ],
  ['The files have another prefix.', '5 broker.cjs recover: 0 => 1'],
  [
    'Segments have another size, within the limits.',
    '5 log.cjs constructor: Math.min(retention / 4, 10000) => Math.min(retention / 4)',
    '5 log.cjs constructor: 4 => 5',
    '5 log.cjs constructor: 4 => 3',
    '5 log.cjs constructor: 10000 => 10001',
    '5 log.cjs constructor: 10000 => 9999',
    '5 log.cjs append: this.end - this.bases.at(-1) >= this.segmentRecords => this.end - this.bases.at(-1) > this.segmentRecords',
  ],
  [
    'It also fsyncs a file that has not changed.',
    '5 log.cjs flush: this.flushed < this.end => true',
    '5 log.cjs flush: this.flushed < this.end => this.flushed <= this.end',
  ],
  [
    'The next append creates the segment. Until then, recovery finds the previous one, which retention keeps.',
    "5 log.cjs roll: disk.append(this.file('log'), ''); => ;",
  ],
  [
    'One more segment is kept, within the limits.',
    '5 log.cjs roll: this.bases[1] <= this.end - this.retention => this.bases[1] < this.end - this.retention',
    '5 log.cjs roll: 1 => 2',
  ],
  [
    'The indexes of deleted segments remain. That wastes space, but no record is affected and the limits hold.',
    '5 log.cjs roll: base < this.start => false',
    '5 log.cjs roll: disk.delete(name); => ;',
  ],
  [
    'No caller of this stage asks for records beyond the end.',
    '5 log.cjs batches: Math.min(to, this.end) => Math.min(to)',
  ],
  [
    'One more batch is read, and none of its records is returned.',
    '5 log.cjs batches: from >= Math.min(to, this.end) => from > Math.min(to, this.end)',
    '5 log.cjs batches: offset >= to => offset > to',
  ],
  ['It remembers six batches, of which producers retry five.', '6 log.cjs apply: 5 => 6'],
  [
    'Generations start higher or skip numbers, and still rise.',
    '7 groups.cjs join: 0 => 1',
    '7 groups.cjs join: 1 => 2',
  ],
  [
    'Each request sets a timer. The first flushes for all, and the others find nothing to fsync.',
    '8 partition.cjs produce: !this.isFlushDue => true',
    '8 partition.cjs produce: this.isFlushDue = true; => ;',
  ],
  [
    'A request that was waiting at a role needs no reply, because its producer retries.',
    '8 partition.cjs role: this.acknowledge(); => ;',
    "9 partition.cjs role: reply(request, { error: 'NOT_LEADER' }); => ;",
  ],
  ['A pull asks for one record more or less.', '8 replica.cjs top: 500 => 501', '8 replica.cjs top: 500 => 499'],
  [
    'Each role adds a polling timer. That wastes pulls, and a repeated response is ignored.',
    '8 replica.cjs role: this.leader === undefined => true',
  ],
  [
    'A leader ignores a pull from itself. Within an epoch, only the leader receives pulls.',
    '8 replica.cjs poll: !this.isLeader => true',
    '8 replica.cjs onPull: !this.isLeader || !this.followerEnds.has(follower) => !this.followerEnds.has(follower)',
  ],
  [
    'In stage 8, the pulls of an epoch arrive in order, so their offsets never fall.',
    '8 replica.cjs onPull: Math.max(offset, this.followerEnds.get(follower)) => Math.max(offset)',
  ],
  [
    'The follower reports its progress with the next poll, up to 20 ms later.',
    '8 replica.cjs onResponse: this.pull(); => ;',
  ],
  [
    'The first entry stands for the empty log on every node. No role has a lower epoch, and its offset is never read.',
    '9 log.cjs recover: 0 => 1',
    '9 log.cjs recover: 0 => 1 (2)',
  ],
  [
    'An epoch has several entries, and a lookup takes the last.',
    '9 log.cjs apply: batch.epoch > this.lastEpoch => true',
    '9 log.cjs apply: batch.epoch > this.lastEpoch => batch.epoch >= this.lastEpoch',
  ],
  ['Only a node without a role uses this epoch, and it compares its log with no other.', '9 replica.cjs epoch: 0 => 1'],
];

export const HARMLESS: ReadonlyMap<string, string> = new Map(
  BY_REASON.flatMap(([reason, ...names]) => names.map((name) => [name, reason] as const)),
);
