"""Your message queue. machine.py calls one method per event, and also has your disk, timers and network."""

from __future__ import annotations

from machine import reply, run


class Broker:
    def recover(self, event: dict) -> None:
        """Called once when the process starts. You need it from stage 2."""

    def produce(self, request: dict) -> None:
        """Store `request["records"]`, and reply with `offset`."""
        reply(request, error="UNSUPPORTED")

    def fetch(self, request: dict) -> None:
        """Reply with `start`, `end`, and up to `request["max"]` `records` from `request["offset"]`."""
        reply(request, error="UNSUPPORTED")


if __name__ == "__main__":
    run(Broker)
