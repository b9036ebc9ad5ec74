"""Your node's disk, timers and network. They belong to mqlab, which you reach through stdin and stdout.

You do not need to change this file. Everything is synchronous: use no threads, asyncio, real files or real timers.
"""

from __future__ import annotations

import binascii
import itertools
import json
import sys
from collections.abc import Callable, Coroutine

# Stdout carries the protocol, so `print` goes to stderr. A failed check shows what you printed.
_output = open(sys.stdout.fileno(), "wb", buffering=65536, closefd=False)
sys.stderr.reconfigure(encoding="utf-8", errors="backslashreplace")
sys.stdout = sys.stderr

_timers: dict[str, Callable[[], object]] = {}
_timer_ids = itertools.count(1)


class Disk:
    def append(self, file: str, data: bytes | str) -> None:
        """Appends bytes, or a string as UTF-8. Creates the file if needed."""
        if isinstance(data, str):
            data = data.encode()
        _command("append", file=file, data=binascii.b2a_base64(data, newline=False).decode())

    def read(self, file: str, position: int = 0, length: int = 2**53 - 1) -> bytes:
        """By default, returns the whole file. A missing file is empty."""
        _command("read", file=file, position=position, length=length)
        return binascii.a2b_base64(_receive()["data"])

    def fsync(self, file: str) -> None:
        """Makes the file's contents survive a power failure."""
        _command("fsync", file=file)

    def truncate(self, file: str, size: int) -> None:
        _command("truncate", file=file, size=size)

    def rename(self, file: str, to: str) -> None:
        _command("rename", file=file, to=to)

    def delete(self, file: str) -> None:
        _command("delete", file=file)

    def list(self) -> dict[str, int]:
        """Returns the size of each file, by name."""
        _command("list")
        return _receive()["files"]


disk = Disk()


def reply(request: dict, **fields: object) -> None:
    """Responds to a request, now or during a later event: `reply(request, offset=0)`. An error is `error="NAME"`."""
    _command("reply", id=request["id"], **fields)


def after(ms: float, callback: Callable[[], object]) -> None:
    """Calls `callback` once, after `ms` milliseconds and after the events that are waiting then."""
    if not callable(callback):
        raise TypeError(f"Expected a function, as in after(0, self.flush), got {callback!r}")
    name = str(next(_timer_ids))
    _timers[name] = callback
    _command("timer", name=name, ms=ms)


def send(to: str, body: object) -> None:
    """Sends any JSON value to another node, which receives it as the `body` of a `message` event."""
    _command("send", to=to, body=body)


def run(broker_class: type) -> None:
    """Creates your broker. For each event, calls its method that has the name of the event's type."""
    event = _receive()
    # The first event has been read, so `__init__` can already use the disk.
    broker = broker_class()
    while True:
        if event["type"] == "timer":
            result = _timers.pop(event["name"])()
        else:
            # Look in the class, so that an attribute such as `self.role` does not hide the method.
            result = getattr(broker_class, event["type"], _unsupported)(broker, event)
        if isinstance(result, Coroutine):
            raise TypeError(f"{event['type']} must not be async")
        _command("done", id=event["id"])
        event = _receive()


def _unsupported(_broker: object, event: dict) -> None:
    reply(event, error="UNSUPPORTED")


def _command(kind: str, /, **fields: object) -> None:
    _output.write(json.dumps({"type": kind, **fields}).encode() + b"\n")


def _receive() -> dict:
    _output.flush()
    line = sys.stdin.buffer.readline()
    if not line:
        sys.exit(0)
    return json.loads(line)
