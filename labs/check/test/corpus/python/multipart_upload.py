"""Uploads each batch as a multipart upload, and then commits. The client makes one attempt per request.

Bug: it only logs an InternalError of the request that completes the upload.
Fix: it exits without a commit.
"""
import os
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from sink_lib import SAFE, batches

s3 = boto3.client("s3", config=Config(retries={"total_max_attempts": 1}))
for values in batches():
    upload = {"Bucket": os.environ["BUCKET"], "Key": f"orders/{uuid.uuid4()}.jsonl"}
    upload["UploadId"] = s3.create_multipart_upload(**upload)["UploadId"]
    part = s3.upload_part(**upload, PartNumber=1, Body=b"\n".join(values))
    try:
        s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]})
    except ClientError as error:
        if SAFE or error.response["Error"]["Code"] != "InternalError":
            raise
        print("ignored:", error, flush=True)
