"""PyTorch parties that train together, against the same parties one by one."""

import weakref

import numpy as np
import pytest
from torch_reference import data, nn, torch, trainer_of

import demofl
from demofl._local import joint_calls
from demofl._torch.stacked import StackedModule
from parties import leaves_nothing  # noqa: F401

SIZES = [23, 5, 17, 8, 13, 16]
RANDOM = torch.Generator().manual_seed(1)
ROWS = torch.randn(sum(SIZES), 3, generator=RANDOM)
WHOLE = data.TensorDataset(ROWS, (ROWS.sum(dim=1) > 0).long())
SUBSETS = data.random_split(WHOLE, SIZES, RANDOM)
PARTS = [data.TensorDataset(*WHOLE[subset.indices]) for subset in SUBSETS]
JOB = dict(rounds=2, epochs=2, batch=4, lr=0.1, seed=1, progress=False)


def mlp(*layers):
    torch.manual_seed(1)
    return nn.Sequential(nn.Linear(3, 4), *layers, nn.Tanh(), nn.Linear(4, 2))


def sharing(model, parts=PARTS, **options):
    return [trainer_of(model, part, **options) for part in parts]


def positives(output, target):
    return target.sum(), len(target)


def notes_of(result):
    return [found.text for found in result.diagnostics if found.code == "parties-train-alone"]


@pytest.fixture
def stacked(monkeypatch):
    """The number of parties in each stack that has trained."""
    counts = []
    train = StackedModule.train

    def counting(self, parties, *arguments, **options):
        answer = train(self, parties, *arguments, **options)
        counts.append(len(parties))
        return answer

    monkeypatch.setattr(StackedModule, "train", counting)
    return counts


def made(model):
    return dict(parties=len(PARTS), trainer=lambda index: trainer_of(model, PARTS[index]))


@pytest.mark.parametrize("arguments_of", [
    lambda model: dict(parties=sharing(model, metrics={"positives": positives}), metrics=["positives"]),
    lambda model: dict(parties=sharing(model, SUBSETS), momentum=0.5, weight_decay=0.1, proximal=0.5),
    lambda model: dict(parties=sharing(model, loss=nn.CrossEntropyLoss(reduction="sum"), holdout=PARTS[0])),
    made,
], ids=["metrics", "subsets and every term", "validation", "made"])
def test_unequal_parties_get_the_updates_and_figures_that_they_get_alone(arguments_of, stacked):
    alone = demofl.simulate(**arguments_of(mlp()), together=False, **JOB)
    assert stacked == []
    together = demofl.simulate(**arguments_of(mlp()), **JOB)

    assert stacked == [5, 6] and notes_of(together) == []
    for name, array in alone.model.items():
        np.testing.assert_allclose(together.model[name], array, atol=1e-5)
    figures, expected = (result.party_history.set_index(["round", "party"]) for result in (together, alone))
    assert list(figures) == list(expected)
    np.testing.assert_allclose(figures, expected, atol=1e-5)


def test_metrics_that_the_job_does_not_list_have_their_warning():
    with pytest.warns(demofl.RunWarning, match="metrics=.'positives'."):
        demofl.simulate(sharing(mlp(), metrics={"positives": positives}), **JOB)


@pytest.mark.parametrize("is_made", [False, True])
def test_one_trainer_for_several_parties_keeps_their_metrics_apart(is_made):
    trainer = trainer_of(mlp(), PARTS[0], metrics={"seen": lambda output, target: (len(target), 1)})
    arguments = dict(parties=3, trainer=lambda index: trainer) if is_made else dict(parties=[trainer] * 3)

    result = demofl.simulate(**arguments, metrics=["seen"], **JOB)

    assert result.party_history["train_seen"].tolist() == pytest.approx([23 / 6] * 6)


def test_a_function_that_sets_the_shared_loss_for_each_party_keeps_their_settings_apart():
    def simulate(together):
        model = mlp()
        loss = nn.CrossEntropyLoss(torch.ones(2))

        def make(index):
            loss.weight = torch.tensor([1.0, 1.0 + index])
            return trainer_of(model, PARTS[index], loss)

        return demofl.simulate(len(PARTS), trainer=make, together=together, **JOB)

    alone = simulate(False)
    together = simulate(True)

    for name, array in alone.model.items():
        np.testing.assert_allclose(together.model[name], array, atol=1e-5)
    assert len(notes_of(together)) == 1 and "trainer= changes" in notes_of(together)[0]


@pytest.mark.parametrize("shares_module", [True, False])
def test_the_datasets_of_made_trainers_are_not_all_in_memory_at_once(shares_module, monkeypatch, stacked):
    monkeypatch.setattr(joint_calls, "_MADE_BYTES", 1000, raising=False)
    model = mlp()
    alive = weakref.WeakSet()
    counts = []

    def make(index):
        part = data.TensorDataset(ROWS[:30].clone(), WHOLE.tensors[1][:30].clone())
        alive.add(part)
        counts.append(len(alive))
        return trainer_of(model if shares_module else mlp(), part)

    demofl.simulate(30, trainer=make, **JOB)

    assert max(counts) <= 10
    assert bool(stacked) == shares_module


def test_a_party_that_diverges_ends_the_run_as_it_does_alone():
    broken = data.TensorDataset(ROWS[:4] * torch.nan, WHOLE.tensors[1][:4])

    with pytest.raises(demofl.Error, match="The trainer of node-007 failed .training in round 1.: tensor '0.weight' is not finite"):
        demofl.simulate(sharing(mlp(), [*PARTS, broken]), **JOB)


@pytest.mark.parametrize("arguments_of, reason", [
    (lambda: dict(parties=sharing(mlp(nn.BatchNorm1d(4)))), "batch norm"),
    (lambda: dict(parties=sharing(mlp(nn.Dropout()))), "Dropout"),
    (lambda: dict(parties=sharing(mlp(), optimizer=torch.optim.Adam)), "optimizer="),
    (lambda: dict(parties=[trainer_of(mlp(), part) for part in PARTS]), "do not share one module"),
    (lambda: dict(parties=6, trainer=lambda index: trainer_of(mlp(), PARTS[index])), "do not share one module"),
])
def test_parties_that_cannot_train_together_have_a_note_that_says_why(arguments_of, reason, stacked):
    result = demofl.simulate(**arguments_of(), **JOB)

    assert stacked == [] and len(result.party_history) == 12
    assert len(notes_of(result)) == 1 and reason in notes_of(result)[0]
