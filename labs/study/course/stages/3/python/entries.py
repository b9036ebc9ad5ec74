"""The file format. An entry is one line: a checksum of eight hexadecimal digits, a space, and JSON."""

from __future__ import annotations

import json
from binascii import crc32

from machine import disk


def append_entry(file: str, entry: dict) -> int:
    """Returns the number of bytes written."""
    line = _line_of(json.dumps(entry).encode())
    disk.append(file, line)
    return len(line)


def decode(data: bytes) -> list[tuple[dict, int]]:
    """Returns each entry with its size in bytes, up to the first one that is incomplete or damaged."""
    entries = []
    for line in data.splitlines(keepends=True):
        payload = line[9:-1]
        if line != _line_of(payload):
            break
        entries.append((json.loads(payload), len(line)))
    return entries


def recover_entries(file: str) -> list[tuple[dict, int]]:
    """Like `decode` for a whole file. Removes a torn tail, which would hide the entries that are appended after it."""
    entries = decode(disk.read(file))
    disk.truncate(file, sum(size for _, size in entries))
    # After a kill, the last entries may be only in the page cache.
    disk.fsync(file)
    return entries


def _line_of(payload: bytes) -> bytes:
    return b"%08x %s\n" % (crc32(payload), payload)
