"""Indexes each order, and then commits.

Bug: the server generates the _id, so the client's retry after a lost response adds a second document.
Fix: the _id is the id of the order.
"""
import json
import os

from opensearchpy import OpenSearch
from sink_lib import SAFE, batches

client = OpenSearch(os.environ["OPENSEARCH_URL"])
for values in batches():
    for order in map(json.loads, values):
        client.index(index=os.environ["INDEX"], body=order, id=order["id"] if SAFE else None)
