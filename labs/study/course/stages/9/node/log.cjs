// A log of batches. Each segment is named after its base offset, and gets an index file when it is full.
// Only the last segment can be torn, because a segment is durable before the next one is created.
const { appendEntry, decode, recoverEntries } = require('./entries.cjs');
const { disk } = require('./machine.cjs');

class Log {
  constructor(partition, retention) {
    this.prefix = `${partition}-`;
    this.retention = retention;
    this.segmentRecords = Math.min(retention / 4, 10000);
    this.recover();
  }

  recover() {
    const segments = this.files().filter(({ name }) => name.endsWith('.log'));
    this.bases = segments.length === 0 ? [0] : segments.map(({ base }) => base).sort((a, b) => a - b);
    this.end = this.bases.at(-1);
    // [offset, position] for each batch of the last segment, and for its end.
    this.index = [[this.end, 0]];
    const snapshot = this.end === 0 ? {} : JSON.parse(disk.read(this.file('snapshot')));
    // The last five batches of each producer.
    this.producers = new Map(snapshot.producers);
    // [leader epoch, offset of its first batch], in ascending order.
    this.epochs = snapshot.epochs ?? [[0, 0]];
    for (const { entry, size } of recoverEntries(this.file('log'))) this.apply(entry, size);
    this.flushed = this.end;
  }

  get start() {
    return this.bases[0];
  }

  /** Returns the offset of the batch. */
  append(fields) {
    if (this.end - this.bases.at(-1) >= this.segmentRecords) this.roll();
    const batch = { offset: this.end, ...fields };
    this.apply(batch, appendEntry(this.file('log'), batch));
    return batch.offset;
  }

  apply(batch, size) {
    this.end += batch.records.length;
    this.index.push([this.end, this.index.at(-1)[1] + size]);
    if (batch.epoch > this.lastEpoch) this.epochs.push([batch.epoch, batch.offset]);
    const { producer, sequence, offset, records } = batch;
    if (producer === undefined) return;
    const recent = [...this.recentOf(producer), { sequence, next: sequence + records.length, offset }];
    this.producers.set(producer, recent.slice(-5));
  }

  recentOf(producer) {
    return this.producers.get(producer) ?? [];
  }

  get lastEpoch() {
    return this.epochs.at(-1)[0];
  }

  /** The newest epoch in this log that is not above `epoch`, and the offset at which it ends. */
  endOf(epoch) {
    const at = this.epochs.findLastIndex(([each]) => each <= epoch);
    return { epoch: this.epochs[at][0], end: this.epochs[at + 1]?.[1] ?? this.end };
  }

  /** Removes the batches from `offset` on. Recovery then rebuilds the producers and epochs from what is left. */
  truncate(offset) {
    const { base, index } = this.segmentOf(offset);
    while (this.bases.at(-1) > base) disk.delete(this.file('log', this.bases.pop()));
    disk.truncate(this.file('log'), index.findLast(([each]) => each <= offset)[1]);
    this.recover();
  }

  flush() {
    if (this.flushed < this.end) disk.fsync(this.file('log'));
    this.flushed = this.end;
  }

  roll() {
    this.flush();
    this.save(this.file('index'), this.index);
    // Recovery reads only the last segment, so it needs the state at that segment's start.
    this.save(this.file('snapshot', this.end), { producers: [...this.producers], epochs: this.epochs });
    this.bases.push(this.end);
    this.index = [[this.end, 0]];
    disk.append(this.file('log'), '');
    // A segment goes before its other files, so a crash leaves no segment without an index.
    while (this.bases[1] <= this.end - this.retention) disk.delete(this.file('log', this.bases.shift()));
    for (const { name, base } of this.files()) if (base < this.start) disk.delete(name);
  }

  /** The records from offset `from` up to `to`, or to the end of the segment. */
  records(from, to) {
    return this.batches(from, to).flatMap(({ offset, records }) =>
      records.slice(Math.max(from - offset, 0), to - offset),
    );
  }

  batches(from, to) {
    if (from < this.start || from >= Math.min(to, this.end)) return [];
    const { base, index } = this.segmentOf(from);
    const [, first] = index.findLast(([offset]) => offset <= from);
    const [, last] = index.find(([offset]) => offset >= to) ?? index.at(-1);
    return decode(disk.read(this.file('log', base), first, last - first)).map(({ entry }) => entry);
  }

  segmentOf(offset) {
    const base = this.bases.findLast((each) => each <= offset);
    return { base, index: base === this.bases.at(-1) ? this.index : JSON.parse(disk.read(this.file('index', base))) };
  }

  /** A crash during an earlier roll may have left a part of the file. */
  save(file, value) {
    disk.delete(file);
    disk.append(file, JSON.stringify(value));
    disk.fsync(file);
  }

  file(extension, base = this.bases.at(-1)) {
    return `${this.prefix}${base}.${extension}`;
  }

  files() {
    const names = Object.keys(disk.list()).filter((name) => name.startsWith(this.prefix));
    return names.map((name) => ({ name, base: Number.parseInt(name.slice(this.prefix.length), 10) }));
  }
}

module.exports = { Log };
