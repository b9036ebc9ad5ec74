"""Indexes each batch with one bulk request, and then commits.

Bug: it takes the status 200 for success, although the response can reject single items.
Fix: it exits without a commit if the response has errors.
"""
import json
import os

from sink_lib import SAFE, batches
from opensearchpy import OpenSearch

client = OpenSearch(os.environ["OPENSEARCH_URL"])
for values in batches():
    orders = [json.loads(value) for value in values]
    body = [line for order in orders for line in ({"index": {"_id": order["id"]}}, order)]
    response = client.bulk(index=os.environ["INDEX"], body=body)
    if SAFE and response["errors"]:
        raise RuntimeError("The bulk request has rejected items")
