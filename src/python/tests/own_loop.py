"""Plans and scripts for the tests of own training loops and Flower clients."""

import os
import textwrap

import demofl
from demofl.client import Script


def plan(index=1, **fields):
    defaults = dict(party="ada", round=index, epochs=1, batch_size=8, learning_rate=0.5, momentum=0, weight_decay=0, proximal=0, seed=1)
    return demofl.Plan(**{**defaults, **fields})


def script(folder, source, *arguments):
    path = folder / "train.py"
    path.write_text("import sys, numpy as np\nfrom demofl.client import rounds\nmodel = {'w': np.ones(2)}\n" + textwrap.dedent(source))
    return Script(path, *arguments, env={"PYTHONPATH": os.path.dirname(demofl.__path__[0])})
