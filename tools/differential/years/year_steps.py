"""The list of a year's steps. A step types the operators' commands as the manual gives them, and changes the model."""

from dataclasses import dataclass
from typing import Callable

STEPS = {}


@dataclass
class Step:
    take: Callable
    is_possible: Callable
    weight: int


def step(when=lambda federation: True, weight=1):
    def register(take):
        STEPS[take.__name__.replace("_", "-")] = Step(take, when, weight)
        return take

    return register


def draw_step(federation, random):
    possible = [name for name in sorted(STEPS) if STEPS[name].is_possible(federation)]
    return random.choices(possible, [STEPS[name].weight for name in possible])[0]
