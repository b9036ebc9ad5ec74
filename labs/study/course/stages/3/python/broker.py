from __future__ import annotations

from entries import append_entry, recover_entries
from machine import disk, reply, run


class Broker:
    def recover(self, event: dict) -> None:
        self.records: list[str] = [record for batch, _ in recover_entries("log") for record in batch["records"]]

    def produce(self, request: dict) -> None:
        offset = len(self.records)
        append_entry("log", {"records": request["records"]})
        disk.fsync("log")
        self.records.extend(request["records"])
        reply(request, offset=offset)

    def fetch(self, request: dict) -> None:
        offset = request["offset"]
        records = self.records[offset : offset + request["max"]]
        reply(request, records=records, start=0, end=len(self.records))


if __name__ == "__main__":
    run(Broker)
