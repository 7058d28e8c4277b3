"""PyTorch parties that train together, against the same parties one by one."""

import numpy as np
import pytest
from torch_reference import data, nn, torch, trainer_of

import demofl
from demofl._torch.stacked import StackedModule
from parties import leaves_nothing  # noqa: F401

SIZES = [23, 5, 17, 8, 13, 16]
ROWS = torch.randn(sum(SIZES), 3)
WHOLE = data.TensorDataset(ROWS, (ROWS.sum(dim=1) > 0).long())
SUBSETS = data.random_split(WHOLE, SIZES)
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


def test_one_trainer_for_several_parties_keeps_their_metrics_apart():
    trainer = trainer_of(mlp(), PARTS[0], metrics={"seen": lambda output, target: (len(target), 1)})

    result = demofl.simulate([trainer] * 3, metrics=["seen"], **JOB)

    assert result.party_history["train_seen"].tolist() == pytest.approx([23 / 6] * 6)


@pytest.mark.parametrize("arguments_of, reason", [
    (lambda: dict(parties=sharing(mlp(nn.BatchNorm1d(4)))), "batch norm"),
    (lambda: dict(parties=sharing(mlp(nn.Dropout()))), "random"),
    (lambda: dict(parties=sharing(mlp(), optimizer=torch.optim.Adam)), "optimizer="),
    (lambda: dict(parties=[trainer_of(mlp(), part) for part in PARTS]), "do not share one module"),
    (lambda: dict(parties=6, trainer=lambda index: trainer_of(mlp(), PARTS[index])), "do not share one module"),
])
def test_parties_that_cannot_train_together_have_a_note_that_says_why(arguments_of, reason, stacked):
    result = demofl.simulate(**arguments_of(), **JOB)

    assert stacked == [] and len(result.party_history) == 12
    assert len(notes_of(result)) == 1 and reason in notes_of(result)[0]
