"""The claims of README.md, each with default settings on a real service whose sites are separate processes.

A job chooses only its task, data, parties and rounds, and the keys that its claim is about. No timer is changed.
"""

import warnings

import claims_tables
import claims_training
import torch
from harness.service import Service

import demofl

CLAIMS = {
    "same-model": claims_training.same_model,
    "upload": claims_training.upload,
    "cox": claims_tables.cox,
    "study": claims_tables.study,
    "leader-returns": claims_training.leader_returns,
    "leader-replaced": claims_training.leader_replaced,
    "dropout": claims_training.dropout,
    "fit-waits": claims_tables.fit_waits,
    "trees-wait": claims_tables.trees_wait,
    "privacy": claims_training.privacy,
    "compression": claims_training.compression,
    "poisoning": claims_training.poisoning,
    "approval": claims_training.approval,
    "failover": claims_training.failover,
}


def draws(seed):
    return [{"claim": claim, "seed": seed} for claim in CLAIMS]


def quick():
    return draws(0)[:1]


def check(draw):
    torch.manual_seed(draw["seed"])
    with warnings.catch_warnings(), Service() as federation:
        warnings.simplefilter("ignore", demofl.RunWarning)  # the checks read them from the results
        CLAIMS[draw["claim"]](federation)
    return "equal"
