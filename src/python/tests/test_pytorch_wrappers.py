"""Data-parallel wrappers, quantised bases and Accelerate's mixed precision."""

import copy
import sys
import types

import pytest
from test_flower import Fitting
from test_pytorch_classes import outcome
from torch_reference import assert_matches, nn, normed, plain_loop, plan, pytorch, start_of, torch, train, trainer_of

from demofl import safetensors
from demofl._script.exchange import ArrayExchange
from demofl._serving.classes import Classes
from demofl._torch.exchange import ModuleExchange
from demofl.arrays import FunctionTrainer
from demofl.flower import FlowerTrainer


@pytest.mark.parametrize("writer, reader", [(nn.DataParallel, lambda model: model), (lambda model: model, nn.DataParallel)])
def test_parties_with_and_without_a_wrapper_train_alike(writer, reader):
    start = start_of(trainer_of(writer(normed()), local="2"))

    update = trainer_of(reader(normed()), local="2").train(start, plan())

    assert list(update.parameters) == list(start)
    assert_matches(update.parameters, plain_loop(writer(normed())))


class GradSampleModule(nn.Module):
    """Like the wrapper of Opacus."""

    def __init__(self, inner):
        super().__init__()
        self._module = inner
        for parameter in inner.parameters():
            parameter.grad_sample = None

    def forward(self, rows):
        return self._module(rows)


class DPOptimizer(torch.optim.Optimizer):
    """Like that of Opacus, without clipping and noise."""

    def __init__(self, parameters, plan):
        self._inner = torch.optim.SGD(parameters, lr=plan.learning_rate)
        self.param_groups = self._inner.param_groups

    def zero_grad(self):
        self._inner.zero_grad()

    def step(self):
        for parameter in self.param_groups[0]["params"]:
            parameter.summed_grad = parameter.grad
        self._inner.step()


@pytest.mark.parametrize("given", [lambda model: model, lambda model: model._module])
@pytest.mark.parametrize("options", [{}, {"optimizer": torch.optim.Adam}])
def test_a_module_of_opacus_is_refused_without_its_optimiser(given, options):
    with pytest.raises(ValueError, match="without Opacus' differential privacy"):
        train(trainer_of(given(GradSampleModule(nn.Linear(3, 2))), **options))


@pytest.mark.filterwarnings("error::demofl.RunWarning")
def test_a_module_of_opacus_trains_with_its_optimiser():
    model = nn.Linear(3, 2)
    expected = plain_loop(model)

    update = train(trainer_of(GradSampleModule(model), optimizer=DPOptimizer))

    assert_matches({name.removeprefix("_module."): array for name, array in update.parameters.items()}, expected)


def test_the_call_that_first_imports_opacus_is_checked(tmp_path, monkeypatch):
    (tmp_path / "opacus.py").touch()
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.delitem(sys.modules, "opacus", raising=False)

    def steps():
        import opacus  # noqa: F401

        del sys.modules["opacus"]
        torch.optim.SGD(GradSampleModule(nn.Linear(3, 2)).parameters(), 0.1).step()

    with pytest.raises(ValueError, match="is no DPOptimizer"):
        as_function(nn.Linear(3, 2), steps)


class OwnSgd(torch.optim.SGD):
    """An optimiser from outside PyTorch."""


def as_script(model, steps):
    with ModuleExchange(model, (), None, (), True).training(pytorch.tensors_of(model), plan()):
        steps()


def as_script_with_arrays(model, steps):
    with ArrayExchange(pytorch.tensors_of(model), Classes()).training({}, plan()):
        steps()


def as_function(model, steps):
    FunctionTrainer(lambda parameters, plan: steps()).train({}, plan())


def as_flower_client(model, steps):
    client = Fitting(lambda arrays: steps() or (arrays, 1, {}))
    FlowerTrainer(client).train(pytorch.tensors_of(model), plan())


@pytest.mark.parametrize("play", [as_script, as_script_with_arrays, as_function, as_flower_client])
@pytest.mark.parametrize("plain", [lambda private: private._inner, lambda private: OwnSgd(private.param_groups[0]["params"], 0.1)])
def test_a_plain_optimiser_never_steps_a_module_of_opacus_even_after_a_private_one(play, plain, monkeypatch):
    monkeypatch.setitem(sys.modules, "opacus", types.ModuleType("opacus"))
    model = GradSampleModule(nn.Linear(3, 2))
    private = DPOptimizer(model.parameters(), plan())
    model(torch.ones(1, 3)).sum().backward()
    play(model, private.step)
    before = model._module.bias.tolist()

    with pytest.raises(ValueError, match="is no DPOptimizer"):
        play(model, plain(private).step)

    assert model._module.bias.tolist() == before
    play(model, torch.optim.SGD(nn.Linear(3, 2).parameters(), 0.1).step)
    plain(private).step()  # outside a round, the module is its owner's


class SavedModule(nn.Module):
    """Like PEFT's wrapper of the modules_to_save."""

    def __init__(self, original, active="default"):
        super().__init__()
        self.modules_to_save = nn.ModuleDict({"default": copy.deepcopy(original)})
        self.original_module = original.requires_grad_(False)
        self.active_adapters = [active]


def classifier(base_seed=1, head_seed=1, is_tied=False, **options):
    torch.manual_seed(base_seed)
    base = nn.Linear(8, 8).requires_grad_(False)
    torch.manual_seed(head_seed)
    head = SavedModule(nn.Linear(8, 8), **options)
    if is_tied:
        head.original_module.weight = base.weight
    return trainer_of(nn.Sequential(head, base))


@pytest.mark.parametrize("reader, is_refused", [
    ({"head_seed": 2}, False), ({"base_seed": 2}, True), ({"base_seed": 2, "is_tied": True}, True)])
def test_the_unused_original_of_a_head_may_differ_but_not_the_base(reader, is_refused, tmp_path):
    said = outcome(classifier(is_tied=reader.get("is_tied", False)), classifier(**reader), tmp_path)

    assert "differ from those" in said if is_refused else said == ""


@pytest.mark.parametrize("active, is_refused", [("default", False), ("another", True)])
def test_an_original_in_the_start_file_is_compared_only_where_it_is_used(active, is_refused, tmp_path):
    said = outcome(classifier(active="another"), classifier(head_seed=2, active=active), tmp_path)

    assert "differ from those" in said if is_refused else said == ""


@pytest.mark.parametrize("wrap", [
    nn.DataParallel, GradSampleModule, lambda model: model, lambda model: nn.DataParallel(GradSampleModule(model)),
    lambda model: setattr(model, "module", nn.DataParallel(model.module)) or model])
def test_a_start_file_has_the_plain_modules_names(wrap, tmp_path):
    def network():
        model = nn.Linear(3, 2)
        model.module = nn.BatchNorm1d(2)
        return model

    writer = network()
    reader = network()
    expected = pytorch.tensors_of(writer)
    trainer_of(wrap(writer)).save_start(str(tmp_path / "start"))
    start = safetensors.load(str(tmp_path / "start"))
    pytorch.load(wrap(reader), start)

    assert list(start) == list(expected) and torch.equal(reader.weight, writer.weight)


def test_a_layer_that_is_called_module_is_not_taken_for_another():
    model = nn.Linear(3, 2)
    model.module = nn.Linear(3, 2)
    with pytest.raises(ValueError, match="unknown 'module.weight'"):
        pytorch.load(nn.Linear(3, 2), pytorch.tensors_of(model))


class Quantised(nn.Module):
    def __init__(self):
        super().__init__()
        self.register_buffer("qweight", torch.randint(256, (64, 3), dtype=torch.uint8))
        self.register_buffer("scales", torch.full((64,), 0.002))

    def forward(self, rows):
        return rows @ self.qweight.float().T * self.scales

    def _save_to_state_dict(self, destination, prefix, keep_vars):
        super()._save_to_state_dict(destination, prefix, keep_vars)
        destination[prefix + "qweight.layout"] = torch.tensor([8])


def based(kind, seed=1):
    torch.manual_seed(seed)
    if kind == "buffers":
        return nn.Sequential(Quantised(), nn.Linear(64, 2))
    if kind == "float":
        return nn.Sequential(nn.Linear(3, 64).requires_grad_(False), nn.Linear(64, 2))
    layers = pytest.importorskip("bitsandbytes", minversion="0.49").nn
    base = layers.LinearNF4(64, 64, compress_statistics=False) if kind == "nf4" else layers.Linear8bitLt(64, 64, has_fp16_weights=False)
    return nn.Sequential(nn.Linear(3, 64), base.requires_grad_(False).to("cpu"), nn.Linear(64, 2))


@pytest.mark.parametrize("kind", ["buffers", "nf4", "int8"])
def test_a_quantised_base_is_compared_but_neither_averaged_nor_copied(kind, tmp_path):
    trainer = trainer_of(based(kind))

    update = train(trainer)

    assert_matches(update.parameters, plain_loop(based(kind)))
    assert list(update.parameters) == [name for name, weight in trainer.model.named_parameters() if weight.requires_grad]
    assert trainer.party_state() is None
    assert outcome(trainer, trainer_of(based(kind)), tmp_path) == ""
    assert "differ from those" in outcome(trainer, trainer_of(based(kind, seed=2)), tmp_path)


def test_a_base_that_only_the_start_file_has_quantised_warns(tmp_path):
    assert outcome(trainer_of(based("buffers")), trainer_of(based("float")), tmp_path) == "frozen-weights-unchecked"


def test_only_the_first_wrapper_of_mixed_precision_stays():
    model = nn.Linear(3, 2)
    exchange = ModuleExchange(model, (), None, (), True)
    for index in (1, 2, 3):
        with exchange.training(pytorch.tensors_of(model), plan(round=index)):
            model._original_forward = model.forward
            model.forward = lambda rows, inner=model.forward: [inner(rows)]

    assert torch.is_tensor(model(torch.zeros(3))[0])
