"""Runs one party of each recipe in the guide to own models for 500 rounds, as a node calls it. Neither time nor memory may grow."""

import gc
import importlib
import os
import pathlib
import re
import sys
import time
import timeit
from unittest import mock

import numpy as np
import psutil
import torch

import demofl
from demofl import safetensors
from demofl._command import settings
from demofl._serving.hosting import Host
from demofl._warnings import JobWarnings

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROUNDS = 500
WINDOW = 100
MAX_SLOWDOWN = 1.5
MAX_GROWTH_MB = 10
RECIPES = {
    "pytorch": "torch.optim.AdamW", "lightning": "LightningTrainer(", "loop": 'Script("train.py") for', "ranks": 'Script("ranks.py"',
    "lora": 'Script("tune.py")', "lora-bf16": 'Script("tune.py")', "scikit": "SklearnTrainer(", "jax": "import jax",
    "keras": "import keras"}
"""Words of each recipe's block."""


class _Started(Exception):
    """Has the arguments of a recipe's call of demofl.run."""


def draws(seed):
    return [{"recipe": name} for name in RECIPES]


def quick():
    return draws(0)[:1]


def check(draw):
    os.environ.update(KERAS_BACKEND="jax", HF_HUB_OFFLINE="1", GLOO_SOCKET_IFNAME="lo")
    sys.path.append(str(ROOT / "src/python/tests"))
    trainer, keys = _first_party(draw["recipe"])
    seconds = []
    gauge = []
    megabytes = []
    with Host(warnings=JobWarnings(ignore_warnings=["frozen-weights-unchecked"])) as host:
        node = importlib.import_module("staying_node").StayingNode(host.offer(trainer, "ada"))
        settings.save_start(keys.get("start", trainer), pathlib.Path())
        model = safetensors.load(settings.START)
        assert node.join(model) == ""
        for index in range(1, ROUNDS + 1):
            gauge.append(timeit.timeit("sorted(map(str, range(5000)))", number=1))
            started = time.perf_counter()
            model = node.rounds(model, [index], rounds=ROUNDS, learning_rate=keys.get("lr", 0.1), batch_size=800, seed=index)
            seconds.append(time.perf_counter() - started)
            if index in (2 * WINDOW, ROUNDS):
                gc.collect()
                megabytes.append(sum(own.memory_info().rss for own in [psutil.Process(), *psutil.Process().children(True)]) / 1e6)
    # A busy machine delays some rounds, whereas a leak delays even the fast ones. A fixed computation gauges the core's changing speed.
    pace, speed = (np.quantile(np.reshape(times, (-1, WINDOW)), 0.25, axis=1) for times in (seconds, gauge))
    milliseconds = 1000 * pace * speed.min() / speed
    print(f"    {milliseconds.round(1)} ms a round; {megabytes[0]:.0f} MB by round 200, and {megabytes[1]:.0f} MB at the end")
    assert milliseconds[-1] <= MAX_SLOWDOWN * milliseconds[1] and megabytes[1] - megabytes[0] <= MAX_GROWTH_MB, "the recipe grows"
    return "equal"


def _first_party(recipe):
    blocks = re.findall(r"```python\n(.*?)```", (ROOT / "docs/guides/own-model.md").read_text(encoding="utf-8"), re.DOTALL)
    for block in blocks:
        if file := re.match(r"# (\w+\.py)\n", block):
            # Hugging Face's Trainer collects garbage in each round, and would spend most of its time on the imported modules.
            block = block.replace("for round in", "import gc; gc.freeze()\nfor round in")
            pathlib.Path(file[1]).write_text(block.replace("use_cpu=True", f"use_cpu=True, bf16={recipe == 'lora-bf16'}"))
    rows = torch.randn(16, 2)
    names = {
        "demofl": demofl, "torch": torch, "nn": torch.nn, "cross_entropy": torch.nn.functional.cross_entropy,
        "Script": demofl.client.Script, "parts": [(rows.numpy(), np.ones(16, np.float32))],
        "datasets": [torch.utils.data.TensorDataset(rows, rows.argmax(1))]}

    def run(parties, **keys):
        raise _Started(parties[0], keys)

    try:
        with mock.patch.object(demofl, "run", run):
            exec(next(block for block in blocks if RECIPES[recipe] in block), names)
    except _Started as started:
        return started.args
    raise AssertionError("the recipe does not call demofl.run")
