"""Users' Python scripts: ``compare_scripts.py SCRIPT ARGUMENT...``. Each prints the seconds of its main step, and nothing else."""

import statistics
import sys
import time
from pathlib import Path
from typing import Any

import numpy as np

import demofl

CALLS = 30
METHOD = """
import demofl

@demofl.summed
def deaths(table, older_than):
    return float(table.loc[table["age"] > older_than, "died"].sum())
"""


def tiny_run() -> float:
    from demofl import safetensors
    from demofl.arrays import FunctionTrainer

    def train(model: dict[str, np.ndarray], plan: Any) -> demofl.Update:
        return demofl.Update({"w": model["w"] + np.float32(0.01)}, 100, 50.0, 50, 100, held_out=False)

    safetensors.save("start.safetensors", {"w": np.zeros(1000, np.float32)})
    began = time.monotonic()
    demofl.run([FunctionTrainer(train) for _ in range(3)], start="start.safetensors", rounds=1, progress=False)
    return time.monotonic() - began


def site_calls(schema: str, *tables: str) -> float:
    """The median call."""
    Path("method").mkdir()
    Path("method/sites.py").write_text(METHOD)
    seconds = []
    with demofl.open(list(tables), "method", schema=schema, progress=False) as sites:
        for _ in range(CALLS):
            began = time.monotonic()
            sites.deaths(older_than=60)
            seconds.append(time.monotonic() - began)
    return statistics.median(seconds)


if __name__ == "__main__":
    print(globals()[sys.argv[1]](*sys.argv[2:]))
