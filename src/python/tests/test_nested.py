"""Nested parameters as a start model."""

import collections

import numpy as np
import pytest

from demofl import safetensors
from demofl._command import settings
from demofl.arrays import flatten, unflatten

Norm = collections.namedtuple("Norm", "scale shift")
TREE = {"params": {"Dense_0": {"kernel": np.eye(2), "bias": None}}, "layers": [(np.ones(2), np.zeros(2)), (), Norm(2.0, 3.0)]}


def test_a_tree_is_saved_by_its_paths_and_restored(tmp_path):
    settings.save_start(TREE, tmp_path)

    saved = safetensors.load(str(tmp_path / settings.START))
    assert list(saved) == ["params.Dense_0.kernel", "layers.0.0", "layers.0.1", "layers.2.scale", "layers.2.shift"]
    restored = unflatten(saved, TREE)
    np.testing.assert_equal(restored, TREE)
    assert restored["layers"][2].shift == 3


def test_a_list_of_numbers_is_one_array():
    assert flatten({"w": [[1, 2], [3, 4.5]]})["w"].shape == (2, 2)


@pytest.mark.parametrize("call, words", [
    (lambda: flatten({"a.b": 1, "a": {"b": 2}}), "two parameters have the path 'a.b'"), (lambda: flatten(np.ones(2)), "not a ndarray"),
    (lambda: flatten({"a": {"b": print}}), "'a.b' is a"), (lambda: unflatten({"a": np.ones(2)}, {"a": np.ones(3)}), "no 'a' of shape"),
    (lambda: unflatten({"a": 1, "b": 2}, {"a": 1}), "no parameter 'b'")])
def test_a_tree_that_does_not_fit_is_refused(call, words):
    with pytest.raises((TypeError, ValueError), match=words):
        call()


def test_tensors_that_numpy_cannot_read_are_converted():
    torch = pytest.importorskip("torch")

    arrays = flatten({"a": torch.full((2,), 1.5, dtype=torch.bfloat16), "b": torch.nn.Parameter(torch.ones(1))})

    assert {name: array.tolist() for name, array in arrays.items()} == {"a": [1.5, 1.5], "b": [1]}
