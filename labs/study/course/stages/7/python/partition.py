"""Serves the requests for one log."""

from __future__ import annotations

from log import Log
from machine import after, reply


class Partition:
    def __init__(self, log: Log) -> None:
        self.log = log
        # The requests that the next fsync will acknowledge, with their offsets.
        self.waiting: list[tuple[dict, int]] = []

    def produce(self, request: dict) -> None:
        producer, sequence = request.get("producer"), request.get("sequence")
        offset = self.log.original_offset(producer, sequence)
        if offset is None:
            if producer is not None and sequence != self.log.next_sequence(producer):
                reply(request, error="OUT_OF_ORDER_SEQUENCE")
                return
            offset = self.log.append({"producer": producer, "sequence": sequence, "records": request["records"]})
        # The timer fires after the requests that are already queued, so they share its fsync.
        if not self.waiting:
            after(0, self.flush)
        # A retry waits too, because its original may not be durable yet.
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
