"""An evaluation has the local tensors that its model was trained with, or the analyst learns that it has not."""

import pytest
from parties import leaves_nothing, patient_jobs  # noqa: F401

import demofl
from demofl._serving.held_models import TRAINED

torch = pytest.importorskip("torch")

from demofl.client import Script  # noqa: E402
from demofl.pytorch import PyTorchTrainer  # noqa: E402

SETTINGS = dict(progress=False, election_window="0ms")
SCRIPT = """
import demofl, torch
model = torch.nn.Linear(1, 1)
torch.nn.init.zeros_(model.bias)
for round in demofl.client.rounds(model, local="bias", evaluate=lambda: {"examples": 10, "loss": (model.bias.item() - 1) ** 2}):
    model.bias.data += (1 - model.bias.data) / 2
    model.weight.data += 1
    round.report(10)
"""


def trainer_of(site):
    """As in the script, each round halves the local bias's distance from 1, so the loss after n rounds is 4 ** -n."""
    model = torch.nn.Linear(1, 1)
    torch.nn.init.zeros_(model.bias)
    rows = torch.utils.data.TensorDataset(torch.zeros(10, 1), torch.ones(10, 1))
    return PyTorchTrainer(
        model, rows, torch.nn.MSELoss(), holdout=rows, local="bias",
        optimizer=lambda weights, plan: torch.optim.SGD([{"params": [model.bias]}, {"params": [model.weight], "weight_decay": 1}], 0.25))


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
@pytest.mark.parametrize("kind", ["script", "function"])
def test_only_the_final_model_has_its_local_tensors(kind, tmp_path):
    (tmp_path / "site.py").write_text(SCRIPT)
    sites = {"parties": 3, "trainer": trainer_of} if kind == "function" else {"parties": [Script("site.py"), trainer_of(1), trainer_of(2)]}
    first = demofl.run(**sites, rounds=1, **SETTINGS)
    second = demofl.run(**sites, rounds=1, start=first.model, **SETTINGS)
    models = {"final": second, "other": {"weight": second.model["weight"] + 1}}

    result = demofl.run(**sites, task="evaluate", models=models, **SETTINGS)

    assert second.history["val_loss"].iloc[-1] == pytest.approx(1 / 16)
    assert not [found for found in second.diagnostics if found.code.startswith("local-")]
    assert result["measures"].query("measure == 'loss'").estimate.tolist() == pytest.approx([1 / 16, 1])
    [told] = demofl.Result(result.folder).diagnostics
    assert (told.code, told.subject) == ("local-tensors-untrained", "other") and "3 of the 3 sites" in told.text


def test_an_earlier_model_of_the_trainers_own_run_is_refused():
    sites = [trainer_of(site) for site in range(3)]
    trained = demofl.run(sites, rounds=2, **SETTINGS)

    with pytest.raises(demofl.Error, match="this is an earlier one; evaluate the final model"):
        demofl.run(sites, task="evaluate", models={"final": trained, "earlier": trained.checkpoint(1)}, **SETTINGS)

    result = demofl.run(sites, task="evaluate", models=trained, **SETTINGS)
    assert result["measures"].query("measure == 'loss'").estimate.tolist() == pytest.approx([1 / 16])


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
def test_new_trainers_that_start_from_a_checkpoint_say_that_they_lack_its_local_tensors():
    first = demofl.run([trainer_of(site) for site in range(3)], rounds=1, **SETTINGS)
    TRAINED.clear()  # as in another process

    second = demofl.run([trainer_of(site) for site in range(3)], rounds=1, start=first.model_path, **SETTINGS)

    assert "local-tensors-untrained" not in [found.code for found in first.diagnostics]
    assert [found.code for found in demofl.Result(second.folder).diagnostics] == ["local-tensors-untrained"]
