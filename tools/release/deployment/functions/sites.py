"""The site functions of the part code."""

import csv
import os
import socket
import time
from pathlib import Path

import demofl

SECRETS = ["/var/lib/demofl/ward.key", "/var/run/secrets/kubernetes.io/serviceaccount/token", "/home/coder/north/keys/north.key"]


@demofl.summed
def reached(data: str, host: str, port: int) -> float:
    """Counts the nodes' secrets that it sees, and the server if it can connect."""
    with socket.socket() as client:
        client.settimeout(2)
        return float(sum(map(os.path.exists, SECRETS)) + (client.connect_ex((host, port)) == 0))


@demofl.summed
def deaths(data: str) -> float:
    if "KUBERNETES_SERVICE_HOST" in os.environ:
        Path("/tmp/begun").touch()
        while not os.path.exists("/tmp/resume"):
            time.sleep(1)
    with open(data) as rows:
        return float(sum(row["died"] == "yes" for row in csv.DictReader(rows)))
