"""The analyst of the part code: analyst.py HOST PORT. It runs in the federation's folder, and leaves a file after each stage."""

import csv
import sys
from pathlib import Path
from typing import Any

import demofl

SITES = ["north", "ward", "south"]
DEADLINES: dict[str, Any] = {
    "heartbeat": "20s", "key_deadline": "5m", "close_deadline": "5m", "call_deadline": "15m", "party_deadline": "15m"}


def main(host: str, port: int) -> None:
    pooled = sum(row["died"] == "yes" for name in SITES for row in csv.DictReader(Path(f"trial/{name}.csv").read_text().splitlines()))
    with demofl.connect().open("functions", sites=SITES, max_calls=2, **DEADLINES) as job:
        Path("submitted").touch()
        reached = job.call("reached", {"host": host, "port": port}, returns=0.0)
        assert reached == 0, f"the code has reached {reached} secrets or servers"
        Path("answered").touch()
        deaths = job.call("deaths", {}, returns=0.0)
        assert deaths == pooled > 0, f"the sites have {pooled} deaths, and the total is {deaths}"


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
