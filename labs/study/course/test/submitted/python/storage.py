"""A segmented log and a consumer group store, both made of checksummed JSON frames."""

import json
import struct
import zlib
from collections import namedtuple

from machine import disk

SEGMENT_BYTES = 64 * 1024
Batch = namedtuple("Batch", "offset records producer sequence epoch")


def frame(value):
    payload = json.dumps(value, ensure_ascii=False).encode(errors="surrogatepass")
    return struct.pack(">II", len(payload), zlib.crc32(payload)) + payload


def frames(data):
    """Yields (value, start, stop) for each frame before the first damaged one."""
    start = 0
    while start + 8 <= len(data):
        length, checksum = struct.unpack_from(">II", data, start)
        stop = start + 8 + length
        payload = data[start + 8:stop]
        if not length or stop > len(data) or zlib.crc32(payload) != checksum:
            return
        yield json.loads(payload), start, stop
        start = stop


def repair(file):
    """Removes a damaged tail, makes the rest durable and returns its frames."""
    data = disk.read(file)
    valid = list(frames(data))
    if data:
        disk.truncate(file, valid[-1][2] if valid else 0)
        disk.fsync(file)
    return valid


def replace(file, data):
    disk.delete("tmp")
    disk.append("tmp", data)
    disk.fsync("tmp")
    disk.rename("tmp", file)


class Log:
    """Each segment starts with a snapshot of the producers and epochs. A closed segment has an index file."""

    repair = staticmethod(repair)

    def __init__(self, partition, retention):
        self.prefix, self.retention = f"{partition}-", retention
        names = [name for name in disk.list() if name.startswith(self.prefix) and name.endswith(".log")]
        self.bases = sorted(int(name[len(self.prefix):-4]) for name in names)
        self.end = self.durable = 0
        self.producers, self.epochs, self.indexes = {}, [], {}
        if self.bases:
            self.load()
        else:
            self.start_segment()

    def file(self, base, suffix="log"):
        return f"{self.prefix}{base}.{suffix}"

    def load(self):
        self.end = self.bases[-1]
        header, *entries = self.repair(self.file(self.end))
        (self.producers, self.epochs), _, self.size = header
        self.indexes = {self.end: []}
        for value, start, stop in entries:
            self.track(Batch(*value), stop - start)
        self.durable = self.end

    def snapshot(self):
        return [self.producers, self.epochs]

    def start_segment(self):
        header = frame(self.snapshot())
        replace(self.file(self.end), header)
        self.bases.append(self.end)
        self.indexes[self.end], self.size = [], len(header)

    def track(self, batch, size):
        self.end += len(batch.records)
        self.indexes[self.bases[-1]].append([batch.offset, self.end, self.size, self.size + size])
        self.size += size
        if batch.producer is not None:
            recent = self.producers.get(batch.producer, [])[-4:]
            self.producers[batch.producer] = recent + [[batch.sequence, len(batch.records), batch.offset]]
        if not self.epochs or self.epochs[-1][0] != batch.epoch:
            self.epochs.append([batch.epoch, self.end])
        self.epochs[-1][1] = self.end

    def append(self, batch):
        base = self.bases[-1]
        if self.size >= SEGMENT_BYTES and self.end > base:
            self.sync()
            replace(self.file(base, "index"), json.dumps(self.indexes[base]))
            self.start_segment()
        data = frame(batch)
        disk.append(self.file(self.bases[-1]), data)
        self.track(batch, len(data))

    def sync(self):
        if self.durable < self.end:
            disk.fsync(self.file(self.bases[-1]))
            self.durable = self.end
            self.expire(self.durable - self.retention)

    def expire(self, offset):
        while len(self.bases) > 1 and self.bases[1] <= offset:
            self.delete(self.bases.pop(0))

    def delete(self, base):
        disk.delete(self.file(base))
        disk.delete(self.file(base, "index"))
        self.indexes.pop(base, None)

    def index(self, base):
        """Returns [first offset, end offset, start byte, stop byte] for each batch of a segment."""
        if base not in self.indexes:
            self.indexes[base] = json.loads(disk.read(self.file(base, "index")))
        return self.indexes[base]

    def batches(self, offset, end):
        """Returns the batches of one segment that overlap the range."""
        if not self.bases[0] <= offset < min(end, self.end):
            return []
        base = max(base for base in self.bases if base <= offset)
        rows = [row for row in self.index(base) if row[1] > offset and row[0] < end]
        data = disk.read(self.file(base), rows[0][2], rows[-1][3] - rows[0][2])
        return [Batch(*value) for value, _, _ in frames(data)]

    def records(self, offset, end):
        return [record for batch in self.batches(offset, end)
                for at, record in enumerate(batch.records, batch.offset) if offset <= at < end]

    def truncate(self, offset):
        if offset >= self.end:
            return
        while self.bases[-1] > offset:
            self.delete(self.bases.pop())
        base = self.bases[-1]
        disk.truncate(self.file(base), next(row[2] for row in self.index(base) if row[1] > offset))
        self.load()


class Groups:
    """A journal of key-value pairs. It is compacted when it has 64 obsolete entries."""

    def __init__(self):
        entries = [value for value, _, _ in repair("groups")]
        self.values, self.count = {tuple(key): value for key, value in entries}, len(entries)

    def put(self, key, value):
        self.values[key] = value
        disk.append("groups", frame([key, value]))
        disk.fsync("groups")
        self.count += 1
        if self.count >= len(self.values) + 64:
            self.rewrite(b"".join(map(frame, self.values.items())))
            self.count = len(self.values)

    def rewrite(self, data):
        replace("groups", data)
