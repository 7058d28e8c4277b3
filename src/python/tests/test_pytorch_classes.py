"""Parties agree on the numbers of their classes."""

from types import SimpleNamespace

import pytest
from own_loop import script
from test_pytorch_jobs import fingerprint_of
from torch_reference import PAIRS, X, Y, data, nn, normed, trainer_of

import demofl
from demofl import safetensors
from demofl._torch.exchange import ModuleExchange
from demofl._warnings import sent_to


def named(names, **attributes):
    dataset = data.TensorDataset(X, Y)
    vars(dataset).update(attributes, **({"class_to_idx": {name: number for number, name in enumerate(names)}} if names else {}))
    return dataset


def outcome(writer, reader, folder, **fields):
    """The refusal or the codes of a trainer that gets another's start file."""
    text = fingerprint_of(writer, folder)
    writer.save_start(folder / "shapes")
    shapes = {name: array.shape for name, array in safetensors.load(folder / "shapes").items()}
    notices = []
    with sent_to(notices.append):
        try:
            reader.describe(demofl.Job("a", "external", shapes, frozen_fingerprint=text, **fields))
        except demofl.JobRefused as refusal:
            return str(refusal).partition(":")[0]
    return " ".join(notice.diagnostic.code for notice in notices)


@pytest.mark.parametrize("dataset, options, expected", [
    (named("abc"), {}, ""), (named("ab"), {}, ""), (PAIRS, {}, "classes-unchecked"), (named("bc"), {"classes": False}, ""),
    (named("bc", target_transform=lambda number: number + 1), {}, ""), (named("", classes=list("bbcc")), {}, "classes-unchecked"),
    (named("abd"), {}, "the classes differ"), (named("abd"), {"classes": list("abc")}, ""), (named("bc"), {}, "the classes differ"),
    (PAIRS, {"classes": ["b", "a"]}, "the classes differ"), (named("", inner=named("abd")), {}, "classes-differ"),
    (named("", inner=named("bc")), {}, "the classes differ"), (named("bc", find_classes=0, samples=[("b/x", 1), ("c/x", 2)]), {}, ""),
    (data.DataLoader(data.Subset(named("bc") + named("b"), [0])), {}, "the classes differ"),
    (named("", features={"label": SimpleNamespace(names=["c", "b"])}), {}, "the classes differ")])
def test_evident_differences_are_refused_and_doubtful_ones_warn(dataset, options, expected, tmp_path):
    assert outcome(trainer_of(nn.Linear(3, 3), named("abc")), trainer_of(nn.Linear(3, 3), dataset, **options), tmp_path) == expected


def test_an_epsilon_and_a_file_without_names_refuse_nothing_that_comes_from_the_data(tmp_path):
    first, second = (trainer_of(normed(), named(names)) for names in ("ab", "ba"))
    assert outcome(first, second, tmp_path, averaging_keys=("epsilon",)) == "classes-differ"
    assert outcome(trainer_of(normed()), second, tmp_path) == "classes-unchecked"
    assert outcome(first, trainer_of(normed(), classes=["b", "a"]), tmp_path, averaging_keys=("epsilon",)) == "the classes differ"


def test_a_long_list_is_compared_by_its_hash(tmp_path):
    first, second = (trainer_of(normed(), classes=range(start, 20_000)) for start in (1, 2))
    assert (outcome(first, first, tmp_path), outcome(first, second, tmp_path)) == ("", "the classes differ")


def test_names_that_do_not_fit_the_output_layer_are_compared_by_their_hash(tmp_path):
    lacking, whole, many = (trainer_of(nn.Linear(3, 3), named(names)) for names in ("yz", "xyz", "wxyz"))
    assert "y" not in fingerprint_of(lacking, tmp_path) and fingerprint_of(many, tmp_path) == ""
    assert (outcome(lacking, whole, tmp_path), outcome(whole, many, tmp_path)) == ("the classes differ", "classes-differ")
    assert outcome(trainer_of(nn.Linear(3, 3), named("xy")), whole, tmp_path) == ""


def test_a_scripts_datasets_are_found(tmp_path, monkeypatch):
    monkeypatch.setattr("gc.get_objects", lambda: [1, named("b")])
    assert outcome(trainer_of(normed(), named("ab")), ModuleExchange(normed(), (), None, (), True, None), tmp_path) == "the classes differ"


def test_only_a_personal_head_keeps_the_names_private(tmp_path):
    assert fingerprint_of(trainer_of(normed(), named("ab"), local="2"), tmp_path) == ""
    assert '"a":0' in fingerprint_of(trainer_of(normed(), named("ab"), local="1"), tmp_path)


@pytest.mark.parametrize("options", [{"holdout": named("b")}, {"classes": ["b", "a"]}])
def test_a_party_that_contradicts_itself_is_refused(options):
    with pytest.raises(ValueError, match="the classes differ"):
        trainer_of(normed(), named("ab"), **options)


def test_a_script_writes_and_compares_its_classes(tmp_path):
    with script(tmp_path, "list(rounds(model, classes=['b', 'a']))") as own:
        other = trainer_of(normed(), named("ab"))
        assert outcome(own, other, tmp_path) == outcome(other, own, tmp_path) == "the classes differ"


def test_estimators_compare_their_classes(tmp_path):
    estimator = pytest.importorskip("sklearn.linear_model").SGDClassifier()
    first, same, other = (demofl.scikit.SklearnTrainer(estimator, X.numpy(), [1] * 12, names) for names in ([0, 1], [1., 0.], [1, 2]))
    assert (outcome(first, same, tmp_path), outcome(first, other, tmp_path)) == ("", "the classes differ")
