"""Adds each order's amount to a document with an update script, and then commits.

Bug: a second copy of a message is added again.
Fix: the document keeps the processed ids, and the script checks them.
"""
import json
import os

from opensearchpy import OpenSearch
from sink_lib import SAFE, batches

ADD = "ctx._source.balance += params.amount"
ADD_ONCE = f"if (!ctx._source.orders.contains(params.id)) {{ ctx._source.orders.add(params.id); {ADD} }}"

client = OpenSearch(os.environ["OPENSEARCH_URL"])
for values in batches():
    for order in map(json.loads, values):
        body = {"script": {"source": ADD_ONCE if SAFE else ADD, "params": order},
                "scripted_upsert": True, "upsert": {"balance": 0, "orders": []}}
        client.update(index=os.environ["INDEX"], id="shop", body=body)
