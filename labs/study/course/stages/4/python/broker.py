from __future__ import annotations

from entries import append_entry, recover_entries
from machine import after, disk, reply, run


class Broker:
    def recover(self, event: dict) -> None:
        self.records: list[str] = [record for batch, _ in recover_entries("log") for record in batch["records"]]
        self.flushed = len(self.records)
        # The requests that the next fsync will acknowledge, with their offsets.
        self.waiting: list[tuple[dict, int]] = []

    def produce(self, request: dict) -> None:
        offset = len(self.records)
        append_entry("log", {"records": request["records"]})
        self.records.extend(request["records"])
        # The timer fires after the requests that are already queued, so they share its fsync.
        if not self.waiting:
            after(0, self.flush)
        self.waiting.append((request, offset))

    def flush(self) -> None:
        disk.fsync("log")
        self.flushed = len(self.records)
        for request, offset in self.waiting:
            reply(request, offset=offset)
        self.waiting.clear()

    def fetch(self, request: dict) -> None:
        offset, end = request["offset"], self.flushed
        records = self.records[offset : min(offset + request["max"], end)]
        reply(request, records=records, start=0, end=end)


if __name__ == "__main__":
    run(Broker)
