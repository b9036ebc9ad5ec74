// One partition: segments of checksummed batches. Each later segment opens with a snapshot; sealed ones have an index.
const { disk, crc32 } = require('../../../stages/0/node/machine.cjs');
const endOf = (batch) => batch.offset + batch.records.length;

function frame(value) {
  const body = Buffer.from(JSON.stringify(value)),
    head = Buffer.alloc(8);
  head.writeUInt32BE(body.length);
  head.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([head, body]);
}
/** Visits the intact frames, and returns their total size. */
function scan(bytes, visit) {
  let at = 0;
  while (at + 8 <= bytes.length) {
    const length = bytes.readUInt32BE(at),
      body = bytes.subarray(at + 8, at + 8 + length);
    if (!length || body.length < length || crc32(body) !== bytes.readUInt32BE(at + 4)) break;
    visit(JSON.parse(body), at, length + 8);
    at += length + 8;
  }
  return at;
}
function replace(file, data) {
  disk.delete('tmp');
  disk.append('tmp', data);
  disk.fsync('tmp');
  disk.rename('tmp', file);
}

class Log {
  constructor(partition, retention) {
    this.prefix = `p${partition}_`;
    this.retention = retention;
    this.load();
  }
  get active() {
    return this.segments.at(-1);
  }
  get start() {
    return this.segments[0].base;
  }
  segment(base) {
    return { base, file: `${this.prefix}${base}.log`, indexFile: `${this.prefix}${base}.idx` };
  }
  load() {
    const files = Object.keys(disk.list()).filter((f) => f.startsWith(this.prefix));
    for (const f of files) if (!files.includes(f.replace('.idx', '.log'))) disk.delete(f);
    const bases = files.filter((f) => f.endsWith('.log')).map((f) => parseInt(f.slice(this.prefix.length), 10));
    this.segments = (bases.length ? bases : [0]).sort((a, b) => a - b).map((base) => this.segment(base));
    this.active.index = [];
    this.end = this.active.base;
    this.restore({ producers: [], epochs: [] });
    const bytes = disk.read(this.active.file);
    this.size = scan(bytes, (v, at, size) => (v.records ? this.track(v, at, size) : this.restore(v)));
    if (this.size < bytes.length) this.repair(bytes);
    if (bases.length) disk.fsync(this.active.file);
    this.durable = this.end;
  }
  repair() {
    disk.truncate(this.active.file, this.size);
  }
  snapshot() {
    return { producers: [...this.producers], epochs: this.epochs };
  }
  restore({ producers, epochs }) {
    this.producers = new Map(producers);
    this.epochs = epochs;
  }
  recent(producer) {
    return this.producers.get(producer) ?? [];
  }
  remember({ producer, sequence, offset, records }) {
    this.producers.set(producer, [...this.recent(producer), { sequence, offset, count: records.length }].slice(-5));
  }
  track(batch, at, size) {
    this.active.index.push([batch.offset, at, size]);
    this.end = endOf(batch);
    if (batch.producer != null) this.remember(batch);
    if (this.epochs.at(-1)?.epoch !== batch.epoch) this.epochs.push({ epoch: batch.epoch, offset: batch.offset });
  }
  epochAt(offset) {
    return this.epochs.findLast((e) => e.offset <= offset) ?? { epoch: -1, offset: 0 };
  }
  append(batch) {
    if (this.active.index.length && this.size - this.active.index[0][1] >= 49152) this.roll();
    const bytes = frame(batch);
    disk.append(this.active.file, bytes);
    this.track(batch, this.size, bytes.length);
    this.size += bytes.length;
  }
  roll() {
    this.sync();
    replace(this.active.indexFile, JSON.stringify(this.active.index));
    const next = { ...this.segment(this.end), index: [] },
      header = frame(this.snapshot());
    replace(next.file, header);
    this.segments.push(next);
    this.size = header.length;
  }
  sync() {
    if (this.durable < this.end) disk.fsync(this.active.file);
    this.durable = this.end;
    this.expire(this.durable - this.retention);
  }
  expire(below) {
    while (this.segments[1]?.base <= below) this.remove(this.segments.shift());
  }
  remove(segment) {
    disk.delete(segment.file);
    disk.delete(segment.indexFile);
  }
  locate(offset) {
    const segment = this.segments.findLast((s) => s.base <= offset);
    segment.index ??= JSON.parse(disk.read(segment.indexFile));
    return [segment, segment.index.findLast((e) => e[0] <= offset)];
  }
  /** The batches that overlap [from, to), up to the end of one segment. */
  read(from, to) {
    if (from < this.start || from >= to) return [];
    const [segment, first] = this.locate(from),
      last = segment.index.findLast((e) => e[0] < to),
      batches = [];
    scan(disk.read(segment.file, first[1], last[1] + last[2] - first[1]), (b) => batches.push(b));
    return batches;
  }
  truncate(offset) {
    const [segment, entry] = this.locate(offset);
    while (this.active !== segment) this.remove(this.segments.pop());
    disk.truncate(segment.file, entry[1]);
    this.load();
  }
}
module.exports = { Log, frame, scan, replace, endOf };
