"""Serves the requests for one log."""

from __future__ import annotations

from log import Log
from machine import after, reply
from replica import Replica


class Partition:
    def __init__(self, log: Log) -> None:
        self.log = log
        self.replica = Replica(log)
        # The requests that wait for the high watermark, with their offsets.
        self.waiting: list[tuple[dict, int]] = []
        self.is_flush_due = False

    def produce(self, request: dict) -> None:
        if not self.replica.is_leader:
            reply(request, error="NOT_LEADER")
            return
        producer, sequence = request.get("producer"), request.get("sequence")
        offset = self.log.original_offset(producer, sequence)
        if offset is None:
            if producer is not None and sequence != self.log.next_sequence(producer):
                reply(request, error="OUT_OF_ORDER_SEQUENCE")
                return
            offset = self.log.append({"producer": producer, "sequence": sequence, "records": request["records"]})
        # The timer fires after the requests that are already queued, so they share its fsync.
        if not self.is_flush_due:
            self.is_flush_due = True
            after(0, self.flush)
        # A retry waits too, because its original may not be durable yet.
        self.waiting.append((request, offset))

    def flush(self) -> None:
        self.is_flush_due = False
        self.log.flush()
        self.acknowledge()

    def acknowledge(self) -> None:
        waiting, self.waiting = self.waiting, []
        for request, offset in waiting:
            if offset + len(request["records"]) <= self.replica.high_watermark:
                reply(request, offset=offset)
            else:
                self.waiting.append((request, offset))

    def role(self, node: str, role: dict) -> None:
        self.replica.role(node, role)
        self.acknowledge()

    def message(self, sender: str, body: dict) -> None:
        self.replica.message(sender, body)
        self.acknowledge()

    def fetch(self, request: dict) -> None:
        if not self.replica.is_leader:
            reply(request, error="NOT_LEADER")
            return
        offset, end = request["offset"], self.replica.high_watermark
        records = self.log.records(offset, min(offset + request["max"], end))
        reply(request, records=records, start=self.log.start, end=end)
