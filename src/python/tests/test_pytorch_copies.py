"""Trainers that are made anew or copied for every call."""

from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from own_loop import plan

torch = pytest.importorskip("torch", reason="needs PyTorch: run scripts/test-deps --python")

from torch.utils.data import DataLoader, Subset, TensorDataset, random_split  # noqa: E402

import demofl  # noqa: E402
from demofl._local.host import LocalHost  # noqa: E402
from demofl.pytorch import PyTorchTrainer  # noqa: E402

MODEL = {"weight": np.zeros((1, 1), np.float32), "bias": np.zeros(1, np.float32)}
DATA = TensorDataset(torch.linspace(0, 1, 64)[:, None], torch.linspace(1, 2, 64)[:, None])


class Augmented(TensorDataset):
    def __getitem__(self, index):
        return self.tensors[0][index] + torch.rand(1), self.tensors[1][index]


def half(**seeding):
    return random_split(DATA, [32, 32], **seeding)[0]


@pytest.mark.parametrize("data, warns", [
    (half, True), (lambda: DataLoader(half(), 8), True), (lambda: Subset(half(), range(20)), True), (lambda: list(half()), True),
    (lambda: TensorDataset(*DATA[half().indices]), True), (lambda: half(generator=torch.Generator().manual_seed(1)), False),
    (lambda: TensorDataset(*DATA[torch.randperm(64)]), False), (lambda: Augmented(*DATA.tensors), False)])
def test_a_function_that_gives_other_examples_warns(data, warns, tmp_path, recwarn):
    with LocalHost(parallel=False) as host:
        party = host.maker(lambda index: PyTorchTrainer(torch.nn.Linear(1, 1), data(), torch.nn.MSELoss()), tmp_path).party(1)
        party.train(MODEL, plan())
        party.train(MODEL, plan())
    assert any("other training examples" in str(caught.message) for caught in recwarn) == warns


class Own(PyTorchTrainer):
    pass


class OtherModel:
    fit = None
    predict = None


def test_after_an_executor_the_users_module_has_the_result_and_another_model_warns():
    module = torch.nn.Linear(1, 1)
    trainer = Own(module, DATA, torch.nn.MSELoss())
    trainer.other = OtherModel()
    with pytest.warns(demofl.RunWarning, match="OtherModel that you gave"), ThreadPoolExecutor(1) as pool, LocalHost(executor=pool) as host:
        host.stand_in(trainer).train(MODEL, plan())
        trainer.load_result({name: array + 7 for name, array in MODEL.items()})
    assert module.weight.item() == 7
