"""What the Python services with an HTTP dependency share."""
import http.client
import os
import time
import urllib.request

SERVERS = os.environ.get("KAFKA_BOOTSTRAP_SERVERS")
SAFE = os.environ.get("SAFE") == "1"


def charge_once(body):
    request = urllib.request.Request(os.environ["PAYMENTS_URL"], body, {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=30).close()


def charge(body):
    """Retries until the call succeeds."""
    while True:
        try:
            return charge_once(body)
        except (OSError, http.client.HTTPException) as error:
            print("retrying:", error, flush=True)
            time.sleep(0.2)
