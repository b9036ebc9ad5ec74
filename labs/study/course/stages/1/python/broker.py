from __future__ import annotations

from machine import reply, run


class Broker:
    def recover(self, event: dict) -> None:
        self.records: list[str] = []

    def produce(self, request: dict) -> None:
        offset = len(self.records)
        self.records.extend(request["records"])
        reply(request, offset=offset)

    def fetch(self, request: dict) -> None:
        offset = request["offset"]
        records = self.records[offset : offset + request["max"]]
        reply(request, records=records, start=0, end=len(self.records))


if __name__ == "__main__":
    run(Broker)
