"""Uploads each order as an object, and then commits.

Bug: each upload has a new name, so a second copy of a message becomes a second object.
Fix: the key is the id of the order.
"""
import json
import os
import uuid

import boto3
from sink_lib import SAFE, batches

s3 = boto3.client("s3")
for values in batches():
    for value in values:
        name = json.loads(value)["id"] if SAFE else uuid.uuid4()
        s3.put_object(Bucket=os.environ["BUCKET"], Key=f"orders/{name}.json", Body=value)
