from __future__ import annotations

from binascii import crc32

from groups import Groups
from log import Log
from machine import reply, run
from partition import Partition


class Broker:
    def recover(self, event: dict) -> None:
        self.retention: int = event["retention"]
        self.partitions: dict[int, Partition] = {}
        self.groups = Groups()

    def partition(self, number: int) -> Partition:
        """A partition is created or recovered on its first use."""
        if number not in self.partitions:
            self.partitions[number] = Partition(Log(number, self.retention))
        return self.partitions[number]

    def produce(self, request: dict) -> None:
        self.partition(request["partition"]).produce(request)

    def fetch(self, request: dict) -> None:
        self.partition(request["partition"]).fetch(request)

    def route(self, request: dict) -> None:
        # The built-in `hash` of a string differs between processes.
        reply(request, partition=crc32(request["key"].encode()) % request["partitions"])

    def join(self, request: dict) -> None:
        reply(request, generation=self.groups.join(request["group"]))

    def commit(self, request: dict) -> None:
        if self.groups.commit(request["group"], request["generation"], request["partition"], request["offset"]):
            reply(request)
        else:
            reply(request, error="ILLEGAL_GENERATION")

    def committed(self, request: dict) -> None:
        reply(request, offset=self.groups.committed(request["group"], request["partition"]))


if __name__ == "__main__":
    run(Broker)
