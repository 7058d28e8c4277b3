"""Neural networks under every pair of options. Each round of a federation is compared with the reference's, from the same model."""

import copy
import itertools
import math
import re

import numpy as np
import training_reference as reference
from pairwise import covering, drawn
from training_models import LR, MODELS
from training_parties import TRAINERS
from training_run import CAP, CLIP, DELTA, EPSILON, GRADIENT_CLIP, MU, ROUNDS, Run, compression_clip, fingerprint, flat, party_count

import demofl
from demofl import safetensors

OPEN_RULES = ["median", "trimmed-mean:1", "krum:1", "multi-krum:1"]
RULES = [*OPEN_RULES, "group-median:3"]
PRIVATE = ["record", "owner"]
COMPRESSED = ["compress-16", "compress-8"]
FACTORS = {
    "model": MODELS, "trainer": TRAINERS, "shared": [False, True], "loss": ["plain", "weighted"],
    "parties": ["equal", "unequal", "missing-class"], "optimizer": ["sgd", "momentum", "adam"],
    "server": ["none", "momentum", "adam", "yogi", "strategy"], "proximal": [False, True], "sample": [False, True],
    "layout": ["masked", "rotating", "plain"], "encoding": ["default", "ring-64", "clipped", *COMPRESSED], "rule": ["mean", *RULES],
    "privacy": ["none", *PRIVATE], "evaluate": [False, True], "interruption": ["none", "abort", "drop", "resume", "not-finite"],
    "steps": [False, True], "hosting": ["list", "made", "executor", "made-executor"], "test": [False, True],
}

MEANINGLESS = [
    {"trainer": ["script"], "shared": [True]},  # each script is a process
    {"trainer": ["script"], "hosting": ["made", "executor", "made-executor"]},
    {"trainer": ["flower", "function"], "model": ["local"]},  # they choose their arrays themselves
    {"trainer": ["script", "flower", "function"], "steps": [True]},  # they have their own loops
    {"interruption": ["drop"], "sample": [True]},  # with too few parties left, these abort the round
    {"interruption": ["drop"], "rule": ["krum:1", "multi-krum:1", "group-median:3"]},
]

REFUSED = [
    ({"rule": OPEN_RULES, "layout": ["masked", "rotating"]}, "rule"),
    ({"rule": ["group-median:3"], "layout": ["plain"]}, "rule"),
    ({"rule": ["group-median:3"], "sample": [True]}, "fraction"),
    ({"rule": ["group-median:3"], "server": ["strategy"]}, "strategy"),
    ({"rule": RULES, "encoding": COMPRESSED}, "compress"),
    ({"rule": RULES, "evaluate": [True]}, "evaluate-every"),
    ({"layout": ["plain"], "encoding": COMPRESSED}, "compress"),
    ({"privacy": PRIVATE, "layout": ["plain"]}, "epsilon"),
    ({"privacy": PRIVATE, "rule": RULES}, "rule"),
    ({"privacy": PRIVATE, "sample": [True]}, "fraction"),
    ({"privacy": PRIVATE, "evaluate": [True]}, "evaluate-every"),
    ({"privacy": PRIVATE, "encoding": ["ring-64", "clipped", *COMPRESSED]}, "ring|clip|compress|max-samples"),
    ({"privacy": PRIVATE, "server": ["strategy"]}, "strategy"),
    ({"privacy": ["record"], "proximal": [True]}, "proximal"),
    ({"privacy": ["record"], "steps": [True]}, "steps="),
    ({"privacy": ["record"], "optimizer": ["momentum", "adam"]}, "momentum|optimizer="),
    ({"privacy": ["record"], "model": ["batch-norm", "cumulative-norm", "local"]}, "'norm'|'head.weight'"),
    ({"privacy": ["record"], "trainer": ["script", "flower", "function", "lightning"]}, "per-example gradients"),
]
"""The pairs that the manual excludes, each with words of its refusal. Any other refusal is a failure."""

FLOAT_ERROR = 2e-5
"""Of float32 training, whose sums the two sides order differently."""

SIGMAS = 7
"""Noise exceeds so many standard deviations once in 400 billion values."""


def draws(seed):
    """A covering array of the pairs that must train. A refusal hides a draw's other pairs, so each refused pair has a draw of its own."""
    trained = covering(FACTORS, _trains, seed)
    pairs = _expanded(pair for pair, _ in REFUSED)
    pairs = [pair for pair in pairs if pair.get("trainer", "pytorch") in TRAINERS]
    refused = [{**_USUAL, **({"layout": "plain"} if pair.get("rule") in OPEN_RULES else {}), **pair} for pair in pairs]
    return [{**draw, "seed": 1000 * seed + number} for number, draw in enumerate(trained + refused)]


def quick():
    """Combinations that have given a wrong model. The other options are drawn."""
    exact = {"privacy": "none", "encoding": "default", "rule": "mean"}
    given = [
        {**exact, "model": "batch-norm", "server": "momentum", "trainer": "flower", "interruption": "drop"},
        {**exact, "model": "cumulative-norm", "server": "adam", "shared": True, "trainer": "pytorch", "interruption": "not-finite"},
        {**exact, "model": "dropout", "trainer": "loader", "sample": True, "interruption": "abort"},
        {**exact, "model": "local", "trainer": "pytorch", "interruption": "resume"},
        {"privacy": "record", "loss": "weighted", "interruption": "none"},
    ]
    more = [{"hosting": "executor"}, {"steps": True}, {"steps": True, "hosting": "made", "server": "strategy"},
            {"hosting": "made-executor", "test": True}, {}]
    usual = {name: _USUAL[name] for name in ("steps", "hosting", "test")}
    return [{**drawn({**usual, **draw, **more[seed]}, FACTORS, _trains, seed), "seed": seed} for seed, draw in enumerate(given)] + [
        {**_USUAL, "privacy": "record", "model": "batch-norm", "seed": 0}]


def check(draw):
    run = Run(draw)
    refusals = [words for pair, words in REFUSED if _has(draw, pair)]
    try:
        result = run.result()
    except demofl.Error as error:
        assert refusals and re.search(rf"(?<!\w)({'|'.join(refusals)})(?!\w)", str(error)), f"the run ends: {error}"
        assert not run.calls, f"refused only after training: {error}"
        return "refused"
    assert not refusals, "the manual excludes these options, but the run accepts them"
    _compare(draw, run, result)
    loses_nothing = draw["interruption"] == "none" and draw["rule"] == "mean" and draw["encoding"] in ("default", "ring-64")
    noises_buffers = draw["privacy"] == "owner" and draw["model"].endswith("norm")
    undue = [warning for warning in result.warnings if not (noises_buffers and "buffers of the start file get noise" in warning)]
    assert not (loses_nothing and undue), f"a correct run warns: {undue}"
    return "equal"


def _expanded(rules):
    return [dict(zip(rule, values)) for rule in rules for values in itertools.product(*rule.values())]


_USUAL = {name: values[0] for name, values in FACTORS.items()}
_EXCLUDED = [tuple(pair.items()) for pair in _expanded(MEANINGLESS + [pair for pair, _ in REFUSED])]
_EXCLUDED_BY = {item: {second for first, second in _EXCLUDED if first == item} for item, _ in _EXCLUDED}


def _trains(draw):
    return all(_EXCLUDED_BY[item].isdisjoint(draw.items()) for item in draw.items() if item in _EXCLUDED_BY)


def _has(draw, options):
    return all(name in draw and draw[name] in values for name, values in options.items())


def _compare(draw, run, result):
    parties = [reference.Party(draw, party) for party in range(party_count(draw))]
    parameters = {id(weight) for weight in parties[0].model.parameters()}
    is_parameter = parties[0].flat(lambda name, _: id(parties[0].model.state_dict(keep_vars=True)[name]) in parameters)
    is_variance = parties[0].flat(lambda name, _: name.endswith("running_var"))
    model = parties[0].flat().astype(np.float64)
    deltas = []
    committed = [row["round"] for row in result.report["rounds"]]
    server = "momentum" if draw["server"] == "strategy" else draw["server"]
    for index in range(1, ROUNDS + 1):
        attempts = [call for call in run.calls if call.index == index]
        calls = _summed(draw, attempts, committed)
        # A round under an epsilon is never repeated, so local tensors keep an aborted one's training.
        answers = {call.party: _answer(draw, parties[call.party], model, call) for call in calls or attempts}
        if not calls:
            assert draw["privacy"] != "none" and draw["interruption"] not in ("none", "drop") and index == 2, f"round {index} is missing"
            continue
        delta, error = _aggregate(draw, calls, answers, [len(party.rows) for party in parties], model)
        deltas.append(delta)
        low, high = (model + step for step in reference.step_range(server, deltas, error + FLOAT_ERROR, is_parameter))
        last = max(round_ for round_ in committed if round_ <= max(call.round for call in calls) or round_ == committed[0])
        model = flat(safetensors.load(f"{result.folder}/checkpoints/round-{last:06}.safetensors"))
        assert (model[is_variance] >= 0).all(), f"round {index} has the variances {model[is_variance]}"
        _require_close(model, np.clip(model, low, np.where(is_variance, np.maximum(high, 0), high)), f"the model of round {index}", 1e-6)
        if draw["test"]:
            shown = result.history.set_index("round").fingerprint[len(deltas)]
            _require_close(shown, fingerprint(model), f"the test of round {index}", 1e-9)
        if draw["evaluate"]:
            # Trainers with holdout= validate a model as the next round begins, which a dropped party misses.
            is_missed = draw["interruption"] == "drop" and index == 1 and result.report["rounds"][0].get("validation")
            losses, counts = zip(*(copy.deepcopy(party).validate(model) for party in (parties[1:] if is_missed else parties)))
            shown = result.history.set_index("round").val_loss[index]
            _require_close(shown, np.average(losses, weights=counts), f"the validation loss of round {index}", 1e-4)
    _require_close(flat(result.model), model, "the result", 0)
    _require_fresh_batches(draw, run.calls)
    for party, trainer in zip(parties, run.trainers):
        for name, tensor in getattr(trainer, "local_tensors", dict)().items():
            _require_close(tensor, party.model.state_dict()[name].numpy(), f"party {party.party}'s {name}")


def _summed(draw, attempts, committed):
    """The calls whose answers were aggregated. Repeated attempts must have drawn the same parties and batches."""
    latest = {call.party: call for call in attempts}
    if draw["privacy"] != "none":
        return attempts if attempts and attempts[0].round in committed else []
    expected = math.ceil(party_count(draw) * (0.75 if draw["sample"] else 1)) - (draw["interruption"] == "drop" and attempts[0].index == 2)
    assert len(latest) == expected, f"the parties {sorted(latest)} trained, and a round has {expected}"
    for call in attempts:
        assert call.batches == latest[call.party].batches, f"a repeat of round {call.index} drew other batches or dropout masks"
    return list(latest.values())


def _answer(draw, party, model, call):
    _require_close(call.received, model, f"the model that party {call.party} got in round {call.index}", 0)
    if draw["privacy"] == "record":
        answer = party.clipped_gradients(model, call.batches, GRADIENT_CLIP["record"])
    else:
        answer = party.train(model, call.batches, MU * draw["proximal"])
    _require_close(call.answer, answer, f"party {call.party}'s answer in round {call.index}")
    return answer


def _aggregate(draw, calls, answers, sizes, model):
    """The round's delta, and the error that noise or compression may add to each value."""
    summed = np.array([answers[call.party] for call in calls])
    counts = np.array([sizes[call.party] for call in calls])
    if draw["privacy"] != "none":
        clip = GRADIENT_CLIP[draw["privacy"]]
        noise = SIGMAS * math.sqrt(3) * reference.noise_bound(EPSILON, DELTA, ROUNDS, 2 * clip)  # each of three leaders adds it
        if draw["privacy"] == "record":
            return -LR * summed.sum(axis=0) / counts.sum(), LR * noise / counts.sum()
        return np.mean([reference.clipped(update, clip) for update in summed - model], axis=0), noise / len(calls)
    updates = summed - model
    encoding, _, bits = draw["encoding"].partition("-")
    if draw["rule"] in OPEN_RULES:
        return reference.robust(draw["rule"], updates), 0
    if encoding == "compress":
        step = compression_clip(draw) / math.sqrt(2 ** int(math.log2(len(model)))) / ((2 ** (int(bits) - 1) - 1) // len(calls))
        deviation = step * math.sqrt(len(calls) / 6) * CAP / np.minimum(counts, CAP).sum()
        return reference.weighted_mean(updates, counts, CAP), SIGMAS * deviation
    if encoding != "clipped":
        limits = ()
    elif draw["layout"] == "plain":
        limits = (CAP,)
    else:
        limits = (CAP, CLIP)
    groups = np.array([call.round if "group" in draw["rule"] else 0 for call in calls])
    assert len(set(groups)) == (3 if "group" in draw["rule"] else 1)
    return np.median([reference.weighted_mean(updates[groups == g], counts[groups == g], *limits) for g in set(groups)], axis=0), 0


def _require_fresh_batches(draw, calls):
    drawn = {(call.party, call.index): str(call.batches) for call in calls}
    assert draw["privacy"] == "record" or len(set(drawn.values())) == len(drawn), "two parties or rounds drew the same batches"


def _require_close(found, expected, what, error=FLOAT_ERROR):
    found = np.atleast_1d(found)
    expected = np.atleast_1d(expected)
    assert found.shape == expected.shape, f"{what} has {found.size} values, and the reference {expected.size}"
    excess = np.abs(found - expected) - error * (1 + np.abs(expected))
    at = np.unravel_index(np.argmax(excess), excess.shape)
    assert excess[at] <= 0, f"{what} has {found[at]:.7g} at {at}, and the reference {expected[at]:.7g}"
