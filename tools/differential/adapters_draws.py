"""Three sites, of which the first has drawn callbacks, wrappers, ranks, precision and classes, beside a plain loop in one process."""

import contextlib
import functools
import importlib
import importlib.util
import os

import numpy as np
import torch
from adapters_site import BATCH, DEVICE, EPOCHS, LR, SIZES, autocast, data_of, launched, local_of, loss_of, model_of, wrapped
from pairwise import covering
from torch.utils.data import DataLoader

import demofl
from demofl import safetensors
from demofl.pytorch import PyTorchTrainer

ROUNDS = 3
TOLERANCE = 1e-5
_EXPECTED = ["trainer-ignores-key", "metric-withheld"]  # the first site has its own settings, and measures no accuracy
RANKED = ["ddp", "fsdp2", "lightning-ddp"]
FACTORS = {
    "site": ["pytorch", "lightning", "script", *RANKED], "launcher": ["none", "torchrun", "agents", "accelerate"],
    "callback": ["none", "early-stopping", "averaging"], "wrapper": ["none", "data-parallel", "compiled"], "precision": ["float32", "bf16"],
    "tensors": ["all", "frozen", "local"], "count": ["site", "rank"], "classes": ["same"], "writer": [0, 1],
}
USUAL = {name: values[0] for name, values in FACTORS.items()}
MEANINGLESS = [
    {"site": RANKED, "launcher": ["none"]},
    {"site": ["pytorch", "lightning", "script"], "launcher": ["torchrun", "agents", "accelerate"]},
    {"site": ["pytorch", "script", "ddp", "fsdp2"], "callback": ["early-stopping", "averaging"]},
    {"site": RANKED, "wrapper": ["data-parallel"]},
    {"site": ["lightning-ddp"], "launcher": ["agents"]},  # its Trainer has two devices on one machine
    {"launcher": ["none"], "count": ["rank"]},
]


def draws(seed):
    """A refusal hides a draw's other pairs, so other classes have draws of their own."""
    missing = [name for name in ("lightning", "accelerate") if importlib.util.find_spec(name) is None]
    missing += ["lightning-ddp"] if "lightning" in missing else []
    missing += [] if hasattr(torch, "compile") else ["compiled"]
    missing += RANKED if torch.__version__ < "2.6" or (DEVICE == "cuda" and torch.cuda.device_count() < 2) else []
    if missing:
        print("This Python or machine cannot run:", *missing)
    factors = {name: [value for value in values if value not in missing] for name, values in FACTORS.items()}
    sites = [site for site in ("pytorch", "lightning", "script", "ddp") if site not in missing]
    shifted = {**USUAL, "classes": "shifted"}
    own = [{**shifted, "site": site, "launcher": "torchrun" if site in RANKED else "none", "writer": 1} for site in sites]
    own += [shifted, {**USUAL, "classes": "renamed"}]
    return [{**draw, "seed": 1000 * seed + number} for number, draw in enumerate(covering(factors, _is_meaningful, seed) + own)]


def quick():
    return [{**USUAL, "site": site, "launcher": "agents", "tensors": "frozen", "seed": 0} for site in ("ddp", "fsdp2")]


def check(draw):
    try:
        result = federated(draw)
    except demofl.Error as error:
        assert draw["classes"] != "same" and "the classes differ" in str(error), f"the run ends: {error}"
        return "refused"
    assert draw["classes"] == "same", "a site has other classes, and trains"
    compare(draw, result)
    codes = [found.code for found in result.diagnostics if found.severity == "warning" and not found.ignored]
    assert not codes, f"the run warns: {result.warnings}"
    return "equal"


def federated(draw, **options):
    os.environ["GLOO_SOCKET_IFNAME"] = "lo"
    is_script = draw["site"] not in ("pytorch", "lightning")
    with launched(draw) if is_script else contextlib.nullcontext(_trainer_of(draw, 0)) as first:
        trainers = [first, _trainer_of(draw, 1), _trainer_of(draw, 2)]
        return demofl.run(
            trainers, start=trainers[draw["writer"]], rounds=ROUNDS, epochs=EPOCHS, lr=LR, heartbeat="30s", progress=False, folder="run",
            ignore_warnings=_EXPECTED, options={"keep_checkpoints": "all"}, **options)


def compare(draw, result):
    """In bfloat16 a last digit can change a rounding, so each round of the reference then starts from the federation's model."""
    models = [model_of(draw) for _ in SIZES]
    names = [name for name, weight in models[0].named_parameters() if weight.requires_grad and name[0] not in local_of(draw)]
    assert len(result.report["rounds"]) == ROUNDS
    for row in result.report["rounds"]:
        for party, model in enumerate(models):
            _plain_round(draw, party, model)
        found = list(safetensors.load(f"run/checkpoints/round-{row['round']:06}.safetensors").values())
        expected = [np.average([model.state_dict()[name].cpu().numpy() for model in models], 0, SIZES) for name in names]
        error = max(np.abs(own - other).max() for own, other in zip(found, expected))
        assert len(found) == len(names) and error <= TOLERANCE, f"round {row['round']} is {error:.2g} from the plain loop"
        for model in models:
            model.load_state_dict(dict(zip(names, map(torch.tensor, found if draw["precision"] == "bf16" else expected))), strict=False)
    loss = np.average([loss_of(draw, model, *data_of(draw, party).tensors).item() for party, model in enumerate(models)], 0, SIZES)
    shown = list(result.history["val_loss"])[-1]
    assert abs(shown - loss) <= 1e-4, f"the validation loss is {shown}, and the plain loop's {loss}"
    print(f"    {error:.1e} from the plain loop")


def _plain_round(draw, party, model):
    callback = draw["callback"] if party == 0 else "none"
    parts = 2 if party == 0 and draw["site"] in RANKED and draw["precision"] == "bf16" else 1  # each rank rounds its own gradient
    optimizer = torch.optim.SGD(model.parameters(), LR)
    visited = []
    for _ in range(3 if callback == "early-stopping" else EPOCHS):
        for rows, labels in DataLoader(data_of(draw, party), BATCH):
            optimizer.zero_grad()
            for part in range(parts):
                (loss_of(draw, model, rows[part::parts], labels[part::parts]) / parts).backward()
            optimizer.step()
            visited.append(torch.nn.utils.parameters_to_vector(model.parameters()).detach().double())
    if callback == "averaging":
        torch.nn.utils.vector_to_parameters(torch.stack(visited).mean(0).float(), model.parameters())


def _trainer_of(draw, party):
    model = wrapped(draw, model_of(draw)) if party == 0 else model_of(draw)
    loader = DataLoader(data_of(draw, party), BATCH)
    options = {"holdout": loader, "local": local_of(draw), "classes": loader.dataset.classes if local_of(draw) else None}
    if party == 0 and draw["site"] == "lightning":
        own = importlib.import_module("adapters_lightning")
        return demofl.lightning.LightningTrainer(own.Module(model), loader, **options, **own.options_of(draw))
    return PyTorchTrainer(model, loader, torch.nn.functional.cross_entropy, forward=functools.partial(_forward, draw), **options)


def _forward(draw, model, batch):
    with autocast(draw):
        return model(batch[0]).float(), batch[1]


def _is_meaningful(draw):
    return not any(all(draw.get(name) in values for name, values in rule.items()) for rule in MEANINGLESS)
