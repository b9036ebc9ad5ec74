"""A log of batches. Each segment is named after its base offset, and gets an index file when it is full.

Only the last segment can be torn, because a segment is durable before the next one is created.
"""

from __future__ import annotations

import json
from bisect import bisect_left, bisect_right

from entries import append_entry, decode, recover_entries
from machine import disk


class Index:
    """The offset and the byte position of each batch of a segment, and of its end."""

    def __init__(self, offsets: list[int], positions: list[int]) -> None:
        self.offsets = offsets
        self.positions = positions

    def add(self, end: int, size: int) -> None:
        self.offsets.append(end)
        self.positions.append(self.positions[-1] + size)

    def floor(self, offset: int) -> int:
        """The position of the batch that contains `offset`."""
        return self.positions[bisect_right(self.offsets, offset) - 1]

    def ceiling(self, offset: int) -> int:
        """The position of the first batch that starts at or after `offset`, or of the segment's end."""
        return self.positions[bisect_left(self.offsets, min(offset, self.offsets[-1]))]


class Log:
    def __init__(self, partition: int, retention: int) -> None:
        self.prefix = f"{partition}-"
        self.retention = retention
        self.segment_records = min(retention // 4, 10_000)
        self._recover()

    def _recover(self) -> None:
        self.bases = sorted(base for name, base in self._files() if name.endswith(".log")) or [0]
        self.end = self.bases[-1]
        self.index = Index([self.end], [0])
        for batch, size in recover_entries(self._active_file):
            self._apply(batch, size)
        self.flushed = self.end

    @property
    def start(self) -> int:
        return self.bases[0]

    def append(self, batch: dict) -> int:
        """Returns the offset of the batch."""
        if self.end - self.bases[-1] >= self.segment_records:
            self._roll()
        batch = {"offset": self.end, **batch}
        self._apply(batch, append_entry(self._active_file, batch))
        return batch["offset"]

    def _apply(self, batch: dict, size: int) -> None:
        self.end += len(batch["records"])
        self.index.add(self.end, size)

    def flush(self) -> None:
        if self.flushed < self.end:
            disk.fsync(self._active_file)
        self.flushed = self.end

    def _roll(self) -> None:
        self.flush()
        _save(self._file(self.bases[-1], "index"), vars(self.index))
        self.bases.append(self.end)
        self.index = Index([self.end], [0])
        disk.append(self._active_file, b"")
        # A segment is deleted before its other files, so a crash leaves no segment without an index.
        while self.bases[1] <= self.end - self.retention:
            disk.delete(self._file(self.bases.pop(0), "log"))
        for name, base in self._files():
            if base < self.start:
                disk.delete(name)

    def records(self, start: int, stop: int) -> list[str]:
        """The records from offset `start` up to `stop`, or to the end of the segment."""
        return [
            record
            for batch in self.batches(start, stop)
            for offset, record in enumerate(batch["records"], batch["offset"])
            if start <= offset < stop
        ]

    def batches(self, start: int, stop: int) -> list[dict]:
        if not self.start <= start < min(stop, self.end):
            return []
        base, index = self._segment_of(start)
        position = index.floor(start)
        data = disk.read(self._file(base, "log"), position, index.ceiling(stop) - position)
        return [batch for batch, _ in decode(data)]

    def _segment_of(self, offset: int) -> tuple[int, Index]:
        base = self.bases[bisect_right(self.bases, offset) - 1]
        if base == self.bases[-1]:
            return base, self.index
        return base, Index(**_load(self._file(base, "index")))

    @property
    def _active_file(self) -> str:
        return self._file(self.bases[-1], "log")

    def _file(self, base: int, extension: str) -> str:
        return f"{self.prefix}{base}.{extension}"

    def _files(self) -> list[tuple[str, int]]:
        """The name and the base offset of each file of this log."""
        names = [name for name in disk.list() if name.startswith(self.prefix)]
        return [(name, int(name.removeprefix(self.prefix).split(".")[0])) for name in names]


def _save(file: str, value: dict) -> None:
    # A crash during an earlier roll may have left a part of the file.
    disk.delete(file)
    disk.append(file, json.dumps(value))
    disk.fsync(file)


def _load(file: str) -> dict:
    return json.loads(disk.read(file))
