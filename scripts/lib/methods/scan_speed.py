"""Times the genome scan on generated genotypes, against the same driver and site function on the pooled files without DemoFl."""

from __future__ import annotations

import contextlib
import functools
import os
import runpy
import subprocess
import sys
import time
import types
from pathlib import Path
from typing import Dict

import numpy as np
import pandas as pd
from trial import Failure, Trial

MAX_RATIO = 1.5
PERSONS = {"north": 1500, "east": 1000, "south": 500}
_BLOCK = 2000
_CODE_OF_COPIES = np.array([3, 2, 0], np.uint8)
_MISSING = 1


def measure(trial: Trial, variants: int) -> str:
    _generate(trial.folder / "data", variants)
    began = time.monotonic()
    cpu_before = _cpu_seconds()
    subprocess.run([sys.executable, __file__], cwd=trial.folder, check=True)
    pooled_seconds = time.monotonic() - began
    pooled_cpu = _cpu_seconds() - cpu_before
    (trial.folder / "results").rename(trial.folder / "pooled-results")

    cost = trial.drive()
    cpu = _cpu_seconds() - cpu_before - pooled_cpu
    row = trial.row("scan-speed", cost)
    ratio = cost.seconds / pooled_seconds
    size = f"{variants:,} variants and {sum(PERSONS.values()):,} persons"
    print(f"{size}: federated {cost.seconds:.1f} s, pooled {pooled_seconds:.1f} s, ratio {ratio:.2f}")
    print(f"Processor time of all processes: federated {cpu:.1f} s, pooled {pooled_cpu:.1f} s, ratio {cpu / pooled_cpu:.2f}")
    if ratio > MAX_RATIO:
        raise Failure(f"the federated scan took more than {MAX_RATIO} times as long as the pooled one.")
    return row


def _cpu_seconds() -> float:
    """Of the descendants that have ended and were waited for."""
    times = os.times()
    return times.children_user + times.children_system


def _generate(data: Path, count: int) -> None:
    """The phenotype depends on the first variant and on ancestry. One genotype in a hundred is missing."""
    random = np.random.default_rng(1)
    size = sum(PERSONS.values())
    variants = pd.DataFrame({"chromosome": 1, "id": [f"rs{i}" for i in range(count)], "position": 1000 * np.arange(1, count + 1)})
    variants = variants.assign(effect="A", other="G")
    asian = (random.random(size) < np.repeat([0.2, 0.5, 0.8], list(PERSONS.values()))).astype(int)
    codes = np.empty((count, size), np.uint8)
    for start in range(0, count, _BLOCK):
        block = codes[start:start + _BLOCK]
        frequencies = random.uniform(0.05, 0.5, (len(block), 1))
        block[:] = _CODE_OF_COPIES[(random.random((2, *block.shape), np.float32) < frequencies).sum(axis=0)]
        block[random.random(block.shape, np.float32) < 0.01] = _MISSING
    liability = 0.6 * (codes[0] != _CODE_OF_COPIES[0]) + 0.4 * asian + random.logistic(-0.5, size=size)
    persons = pd.DataFrame({"FID": np.arange(1, size + 1), "IID": np.arange(1, size + 1), "status": 1 + (liability > 0), "asian": asian})

    ends = np.cumsum(list(PERSONS.values()))
    members: Dict[str, slice] = {name: slice(end - PERSONS[name], end) for name, end in zip(PERSONS, ends)}
    for name, own in {**members, "pooled": slice(None)}.items():
        _write_plink(data / name, codes[:, own], persons[own], variants)
    _write_plink(data / "sample", np.zeros((1, 4), np.uint8), persons[:4].assign(status=1, asian=0), variants[:1])
    variants.to_csv(data / "variants.tsv", sep="\t", index=False)


def _write_plink(folder: Path, codes: np.ndarray, persons: pd.DataFrame, variants: pd.DataFrame) -> None:
    """The number of persons is a multiple of four, which fill a byte."""
    folder.mkdir(parents=True)
    packed = codes[:, 0::4] | codes[:, 1::4] << 2 | codes[:, 2::4] << 4 | codes[:, 3::4] << 6
    (folder / "data.bed").write_bytes(b"\x6c\x1b\x01" + packed.tobytes())
    bim = variants.assign(cm=0)[["chromosome", "id", "cm", "position", "effect", "other"]]
    bim.to_csv(folder / "data.bim", sep=" ", header=False, index=False)
    fam = persons.assign(father=0, mother=0, sex=0)[["FID", "IID", "father", "mother", "sex", "status"]]
    fam.to_csv(folder / "data.fam", sep=" ", header=False, index=False)
    persons[["FID", "IID", "asian"]].to_csv(folder / "data.cov", sep=" ", index=False)


def _scan_pooled() -> None:
    """Runs the driver in the current folder, whose only site is a plain call on the pooled files."""
    sys.path.insert(0, "")
    import driver
    newton = functools.partial(runpy.run_path("sites/sites.py")["newton"], "data/pooled")
    driver.open_biobanks = lambda *_: contextlib.nullcontext(types.SimpleNamespace(newton=newton))
    driver.main()


if __name__ == "__main__":
    _scan_pooled()
