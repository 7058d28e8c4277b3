"""Accelerators and cluster launchers, through stand-ins that behave as PyTorch's source and Slurm's do."""

import dataclasses
import sys
from types import SimpleNamespace

import pytest
from own_loop import plan

import demofl
from demofl._script.process import ScriptProcess
from demofl._serving.seeding import seed_of, seeded

torch = pytest.importorskip("torch", reason="needs PyTorch: run scripts/test-deps --python")

from demofl._torch.selection import Selection  # noqa: E402
from demofl.pytorch import PyTorchTrainer  # noqa: E402

REPEATABLE = dataclasses.replace(plan(), repeatable=True)


class LazyBackend:
    """Like ``torch.cuda``. Its generator's state is its last seed."""

    def __init__(self, is_started, has_device=True):
        self.is_started = is_started
        self.has_device = has_device
        self.state = "the user's"

    def is_available(self):
        return self.has_device

    def is_initialized(self):
        return self.is_started

    def get_rng_state_all(self):
        self.is_started = True
        return self.state

    def manual_seed_all(self, seed):
        self.state = seed

    set_rng_state_all = manual_seed_all


@pytest.mark.parametrize("name", ["cuda", "xpu"])
@pytest.mark.parametrize("is_started, afterwards", [(True, "the user's"), (False, 41)])
def test_a_gpu_is_seeded_also_before_its_first_use_and_is_not_started(name, is_started, afterwards, monkeypatch):
    torch.manual_seed(41)
    backend = LazyBackend(is_started)
    monkeypatch.setattr(torch, name, backend, raising=False)

    with seeded(REPEATABLE):
        assert backend.state == seed_of(REPEATABLE, 2)

    assert (backend.state, backend.is_started, torch.initial_seed()) == (afterwards, is_started, 41)


def test_a_backend_without_a_device_gets_no_seed(monkeypatch):
    backend = LazyBackend(is_started=False, has_device=False)
    monkeypatch.setattr(torch, "cuda", backend)

    with seeded(REPEATABLE):
        assert backend.state == "the user's"


def test_mps_is_seeded_and_restored(monkeypatch):
    states = ["the user's"]
    mps = SimpleNamespace(manual_seed=states.append, set_rng_state=states.append, get_rng_state=lambda: states[-1])
    monkeypatch.setattr(torch, "mps", mps, raising=False)
    monkeypatch.setattr(torch.backends.mps, "is_available", lambda: True)

    with seeded(REPEATABLE):
        pass

    assert states == ["the user's", seed_of(REPEATABLE, 2), "the user's"]


def test_batches_follow_the_module_to_the_device_that_cuda_meant():
    model = torch.nn.Linear(2, 2)
    model.to = lambda device: model  # the CPU stands in for the GPU of set_device(1)
    rows = torch.utils.data.TensorDataset(torch.randn(8, 2), torch.arange(8) % 2)
    trainer = PyTorchTrainer(model, rows, torch.nn.functional.cross_entropy, device="cuda")

    update = trainer.train({name: tensor.numpy().copy() for name, tensor in model.state_dict().items()}, plan())

    assert update.sample_count == 8


class Offloaded(torch.Tensor):
    """A DTensor on a mesh of one GPU, whose shard is on the CPU. Moving to that GPU is recorded by the test."""

    device_mesh = SimpleNamespace(device_type="gpu", shape=(1,), get_coordinate=lambda: [0], get_group=lambda dimension: None)
    placements = [type("Shard", (), {"dim": 0, "is_shard": lambda self: True})()]

    def to_local(self):
        return self.as_subclass(torch.Tensor)

    @staticmethod
    def from_local(own, mesh, *_, **__):
        return own.to(mesh.device_type).as_subclass(Offloaded)


def test_the_fingerprint_moves_only_its_sample_of_an_offloaded_shard_to_the_gpu(monkeypatch):
    model = torch.nn.Linear(400, 400).requires_grad_(False)
    expected = Selection(model).start_metadata(["bias"])
    model._parameters["weight"] = model.weight.detach().as_subclass(Offloaded)
    moved = []
    summed = []
    to = torch.Tensor.to

    def move(tensor, device, *arguments, **options):
        if device != "gpu":
            return to(tensor, device, *arguments, **options)
        moved.append(tensor.clone())
        return moved[-1]

    monkeypatch.setattr(torch.Tensor, "to", move)
    monkeypatch.setattr(torch.distributed, "all_reduce", lambda values, group: summed.append(values), raising=False)

    assert Selection(model).start_metadata(["bias"]) == expected != {}
    assert [tensor.numel() for tensor in moved] == [16_384]
    assert summed[0] is moved[0]


@pytest.mark.parametrize("variable", ["SLURM_STEP_NUM_TASKS", "OMPI_COMM_WORLD_SIZE", "PMI_SIZE"])
def test_several_tasks_without_a_process_group_are_refused(variable, monkeypatch):
    monkeypatch.setenv("DEMOFL_SCRIPT_ADDRESS", "absent")
    monkeypatch.setenv(variable, "4")

    with pytest.raises(RuntimeError, match="has started 4 copies of this script .* torchrun"):
        next(demofl.client.rounds(torch.nn.Linear(1, 1)))


def test_the_tasks_beside_the_node_do_not_count_as_the_scripts(monkeypatch):
    monkeypatch.setenv("SLURM_STEP_NUM_TASKS", "3")
    process = ScriptProcess([sys.executable], ["-c", "import os, sys; sys.exit('SLURM_STEP_NUM_TASKS' in os.environ)"], {})
    try:
        assert process.exit_code(None) == 0
    finally:
        process.close()
