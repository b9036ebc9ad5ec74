"""The generation and the committed offsets of each consumer group, kept as a log of changes."""

from __future__ import annotations

from entries import append_entry, recover_entries
from machine import disk


class Groups:
    def __init__(self) -> None:
        # The last entry of a key wins, as in a compacted topic.
        self.values: dict[str, int] = {entry["key"]: entry["value"] for entry, _ in recover_entries("groups")}

    def join(self, group: str) -> int:
        generation = self.values.get(f"generation {group}", 0) + 1
        self._put(f"generation {group}", generation)
        return generation

    def commit(self, group: str, generation: int, partition: int, offset: int) -> bool:
        """Returns False if `generation` is not the group's newest."""
        if generation != self.values.get(f"generation {group}"):
            return False
        self._put(f"offset {partition} {group}", offset)
        return True

    def committed(self, group: str, partition: int) -> int:
        return self.values.get(f"offset {partition} {group}", -1)

    def _put(self, key: str, value: int) -> None:
        append_entry("groups", {"key": key, "value": value})
        disk.fsync("groups")
        self.values[key] = value
