"""The code that a year's jobs bring, and the search for its processes."""

import contextlib
import struct
import sys
from pathlib import Path

DATASET = "for-code"
# The script leaves a daemon in a session of its own, which would survive the end of the script or of its process group.
SCRIPT = """\
import subprocess, numpy, demofl
subprocess.Popen(["sleep", "3600"], start_new_session=True)
weights = {"w": numpy.zeros(2, "float32")}
for round in demofl.client.rounds(weights):
    weights["w"] += 0.01
    round.report(10, loss=1.0)
"""


def write_inputs(folder: Path) -> list[str]:
    """Returns the keys of a job that runs until it is stopped. Each job's code differs, so each needs its owners' approval."""
    (folder / "code").mkdir(parents=True)
    (folder / "code" / "train.py").write_text(f"# {folder.name}\n{SCRIPT}")
    header = b'{"w":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}}'
    (folder / "start.safetensors").write_bytes(struct.pack("<Q", len(header)) + header + bytes(8))
    return [f"code={folder / 'code'}", f"start={folder / 'start.safetensors'}", f"dataset={DATASET}", "rounds=100000", "tenure=0"]


def offer_dataset(site: Path) -> list[str]:
    """Returns the node's options. Every process of a job inherits a variable that names the site's folder."""
    (site / "rows").mkdir(exist_ok=True)
    return [f"--dataset={DATASET}=code:{site / 'rows'}", f"--code-python={sys.executable}", f"--code-env=YEAR_SITE={site}"]


def processes_under(folder: Path) -> dict[int, str]:
    """The names of the processes that jobs have at the sites in a folder, by their ids. It also finds orphans."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if f"YEAR_SITE={folder}".encode() in (process / "environ").read_bytes():
                found[int(process.name)] = (process / "comm").read_text().strip()
    return found
