"""The baseline in which every party trains alone, with the real program."""

import copy

import pytest

import demofl
from parties import Stepper, leaves_nothing  # noqa: F401

pytestmark = pytest.mark.filterwarnings("error::demofl.RunWarning")


@pytest.mark.parametrize("is_made", [True, False])
def test_parties_that_share_a_module_each_equal_a_plain_loop_from_the_same_start(is_made):
    torch = pytest.importorskip("torch")
    model = torch.nn.Sequential(torch.nn.Linear(3, 3), torch.nn.Linear(3, 1))
    start = copy.deepcopy(model)
    parts = [torch.utils.data.TensorDataset(torch.randn(8, 3), torch.randn(8, 1) + party) for party in range(2)]

    def make(party):
        return demofl.pytorch.PyTorchTrainer(model, parts[party], torch.nn.functional.mse_loss, local="1")

    parties = {"parties": 2, "trainer": make} if is_made else {"parties": [make(0), make(1)]}
    results = demofl.run_alone(**parties, rounds=3, epochs=1, batch=8, lr=0.1, fraction=0.5, progress=False)

    assert list(results) == ["node-001", "node-002"]
    for result, part in zip(results.values(), parts):
        alone = copy.deepcopy(start)
        optimizer = torch.optim.SGD(alone.parameters(), 0.1)
        for _ in range(3):
            optimizer.zero_grad()
            torch.nn.functional.mse_loss(alone(part.tensors[0]), part.tensors[1]).backward()
            optimizer.step()
        assert result.model["0.weight"] == pytest.approx(alone[0].weight.detach().numpy(), abs=1e-6)


@pytest.mark.parametrize("arguments", [
    {"parties": 3}, {"parties": ["a.csv"]}, {"resume": True}, {"executor": object()}, {"job": {"epsilon": 3}}, {"spares": 2}])
def test_arguments_that_do_not_apply_are_refused(arguments):
    with pytest.raises(ValueError, match="run_alone"):
        demofl.run_alone(**{"parties": [Stepper(0)], **arguments}, folder="alone")


def test_the_federations_job_runs_once_in_a_folder():
    arguments = dict(job={"parties": 6, "rounds": 1}, folder="alone", progress=False)

    assert list(demofl.run_alone([Stepper(0)], **arguments)) == ["node-001"]
    with pytest.raises(ValueError, match="already has the runs of a baseline"):
        demofl.run_alone([Stepper(0)], **arguments)
