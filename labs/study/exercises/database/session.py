"""Runs SQL statements for mqlab. `connections.ts` specifies the protocol."""
import sqlite3
import sys

connections = {}


def run(path, sql):
    if sql == "":
        if path in connections:
            connections.pop(path).close()
        return
    if path not in connections:
        connections[path] = sqlite3.connect(path, isolation_level=None)
    connections[path].execute(sql).close()


for line in sys.stdin:
    try:
        run(*(bytes.fromhex(field).decode() for field in line.strip().split(",")))
        print("ok", flush=True)
    except sqlite3.Error as error:
        print("error", str(error).encode().hex(), flush=True)
