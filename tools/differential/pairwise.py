"""Covering arrays of strength two: a few draws in which every value of each option meets every value of each other one."""

import itertools
import random

_CANDIDATES = 40


def pairs_of(draw):
    return set(itertools.combinations(draw.items(), 2))


def covering(factors, allowed=lambda partial_draw: True, seed=0):
    """Draws that cover every allowed pair, built greedily (Cohen et al., "The AETG System", 1997).

    ``factors`` lists each option's hashable values. ``allowed`` gets a dict with some of the options, and must reject it if two of its
    values exclude each other. A pair that no allowed draw has is left out.
    """
    choice = random.Random(seed)
    values = [[(name, value) for value in options] for name, options in factors.items()]
    wanted = [pair for first, second in itertools.combinations(values, 2) for pair in itertools.product(first, second)]
    wanted = [pair for pair in wanted if allowed(dict(pair))]
    draws = []
    while wanted:
        missing = set(wanted)
        target = dict(wanted.pop(choice.randrange(len(wanted))))
        candidates = [_completed(target, factors, allowed, missing, choice)]
        if candidates[0] is not None:
            candidates += [_completed(target, factors, allowed, missing, choice) for _ in range(_CANDIDATES)]
            draws.append(max(candidates, key=lambda draw: len(pairs_of(draw) & missing)))
            covered = pairs_of(draws[-1])
            wanted = [pair for pair in wanted if pair not in covered]
    return draws


def drawn(given, factors, allowed, seed):
    """One draw with the ``given`` values."""
    return _completed(given, factors, allowed, set(), random.Random(seed))


def _completed(draw, factors, allowed, missing, choice):
    """The draw with all other options set, each to the value that covers the most missing pairs; None if there is no such draw."""
    options = {name: [v for v in values if allowed({**draw, name: v})] for name, values in factors.items() if name not in draw}
    if not options:
        return {name: draw[name] for name in factors}
    if not all(options.values()):
        return None
    name = choice.choice(list(options))

    def gain(value):
        return sum(((name, value), other) in missing or (other, (name, value)) in missing for other in draw.items()), choice.random()

    for value in sorted(options[name], key=gain, reverse=True):
        if (whole := _completed({**draw, name: value}, factors, allowed, missing, choice)) is not None:
            return whole
    return None
