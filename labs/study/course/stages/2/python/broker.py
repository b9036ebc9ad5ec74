from __future__ import annotations

import json

from machine import disk, reply, run


class Broker:
    def recover(self, event: dict) -> None:
        self.records: list[str] = [record for line in disk.read("log").splitlines() for record in json.loads(line)]

    def produce(self, request: dict) -> None:
        offset = len(self.records)
        # JSON escapes line breaks, so one line is one batch.
        disk.append("log", json.dumps(request["records"]) + "\n")
        self.records.extend(request["records"])
        reply(request, offset=offset)

    def fetch(self, request: dict) -> None:
        offset = request["offset"]
        records = self.records[offset : offset + request["max"]]
        reply(request, records=records, start=0, end=len(self.records))


if __name__ == "__main__":
    run(Broker)
