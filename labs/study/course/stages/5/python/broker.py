from __future__ import annotations

from log import Log
from machine import after, reply, run


class Broker:
    def recover(self, event: dict) -> None:
        self.log = Log(0, event["retention"])
        # The requests that the next fsync will acknowledge, with their offsets.
        self.waiting: list[tuple[dict, int]] = []

    def produce(self, request: dict) -> None:
        offset = self.log.append({"records": request["records"]})
        # The timer fires after the requests that are already queued, so they share its fsync.
        if not self.waiting:
            after(0, self.flush)
        self.waiting.append((request, offset))

    def flush(self) -> None:
        self.log.flush()
        for request, offset in self.waiting:
            reply(request, offset=offset)
        self.waiting.clear()

    def fetch(self, request: dict) -> None:
        offset, end = request["offset"], self.log.flushed
        records = self.log.records(offset, min(offset + request["max"], end))
        reply(request, records=records, start=self.log.start, end=end)


if __name__ == "__main__":
    run(Broker)
