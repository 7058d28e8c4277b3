"""A module's local tensors and frozen weights, from job to job."""

import json
import warnings

import grpc
import pytest
from own_loop import script
from staying_node import StayingNode, values
from test_flower import NumPyClient
from torch_reference import PAIRS, F, X, Y, assert_matches, nn, normed, pytorch, start_of, torch, trainer_of

import demofl
from demofl._serving.hosting import Host
from demofl._torch import fingerprint, originals
from demofl._torch.state import ModuleState

pytestmark = pytest.mark.filterwarnings("error::demofl.RunWarning")


@pytest.fixture
def stay():
    with Host() as host:
        yield lambda trainer, **options: StayingNode(host.offer(trainer, "ada"), **options)


def based(seed=1, width=16):
    torch.manual_seed(seed)
    return nn.Sequential(nn.Linear(3, width).requires_grad_(False), nn.Linear(width, 2))


def fingerprint_of(trainer, folder):
    trainer.save_start(folder / "start")
    content = (folder / "start").read_bytes()
    return json.loads(content[8:8 + int.from_bytes(content[:8], "little")])["__metadata__"].get("frozen_fingerprint", "")


def test_local_tensors_continue_only_from_their_model(stay):
    start = start_of(trainer_of(normed(), local="2"))
    node = stay(trainer_of(normed(), local="2"))
    first = node.job(start, [1])
    both = node.job(start, [1, 2])
    assert values(node.job(start, [1, 2])) == values(both) == values(node.job(first, [1]))


def test_a_start_from_an_intermediate_model_warns_of_new_local_tensors(stay):
    start = start_of(trainer_of(normed(), local="2"))
    node = stay(trainer_of(normed(), local="2"))
    best = node.job(start, [1])
    node.rounds(best, [2])
    with pytest.warns(demofl.RunWarning, match="local tensors start from their initial values"):
        node.job(best)


@pytest.mark.parametrize("keeps_module", [False, True])
def test_a_new_trainer_marks_a_results_model_unless_its_module_has_the_local_tensors(stay, tmp_path, keeps_module):
    first = trainer_of(normed(), local="2")
    demofl.safetensors.save(tmp_path / "model.safetensors", stay(first).job(start_of(first), learning_rate=0.123))
    (tmp_path / "report.json").write_text('{"succeeded": true}')
    model = demofl.Result(tmp_path).model
    first.load_result(model)
    node = stay(trainer_of(first.model if keeps_module else normed(), local="2", holdout=PAIRS))
    node.join(model)

    assert node.train(model)[1].untrained_local != keeps_module


@pytest.mark.parametrize("restarts", [False, True])
def test_local_tensors_in_a_named_file_continue_in_every_job(stay, tmp_path, restarts):
    def new():
        return stay(trainer_of(normed(), local="2", local_path=tmp_path / "local.pt"))

    start = start_of(trainer_of(normed(), local="2"))
    reference = stay(trainer_of(normed(), local="2"))
    node = new()
    for each in (reference, node):
        each.job(start, [1])
    assert values((new() if restarts else node).job(start, [1])) == values(reference.rounds(start, [2]))


def test_a_restarted_script_gets_its_first_local_tensors_back(stay, tmp_path):
    node = stay(script(tmp_path, """
        import torch
        model = torch.nn.Linear(1, 1)
        for round in rounds(model, local="bias"):
            model.bias.data += 1
            model.weight.data += model.bias.data
            round.report(1, loss=0)
        """))
    start = {"weight": torch.zeros(1, 1).numpy()}
    assert values(node.job(start)) == values(node.job(start))


def test_a_flower_clients_personal_layers_and_optimiser_start_afresh(stay):
    class Personal(NumPyClient):
        def __init__(self):
            self.net = normed()
            self.optimizer = torch.optim.Adam(self.net.parameters())

        def fit(self, parameters, config):
            self.net[0].weight.data.copy_(torch.tensor(parameters[0]))
            self.optimizer.zero_grad()
            F.cross_entropy(self.net(X), Y).backward()
            self.optimizer.step()
            return [self.net[0].weight.detach().numpy()], 12, {"loss": 0.0}

    start = {"0": pytorch.tensors_of(normed())["0.weight"]}
    node = stay(Personal())
    assert values(node.job(start)) == values(node.job(start))

    class Delegating(NumPyClient):
        def __init__(self):
            self.learner = Personal()

        def fit(self, parameters, config):
            return self.learner.fit(parameters, config)

    node = stay(Delegating())
    assert values(node.job(start)) == values(node.job(start))


def test_a_job_with_its_own_base_does_not_leave_it_to_the_next(stay, tmp_path):
    trainer = trainer_of(based())
    start = start_of(trainer)
    text = fingerprint_of(trainer, tmp_path)
    node = stay(trainer)
    alone = node.job(start)
    node.job(pytorch.tensors_of(based()))
    assert not originals.of(ModuleState(trainer.model))
    for seed in (2, 3):
        node.job(pytorch.tensors_of(based(seed)))
    assert fingerprint_of(trainer, tmp_path) == text and node.join(start, frozen_fingerprint=text) == ""
    assert values(node.rounds(start, [1, 2])) == values(alone)


def test_a_base_that_the_owner_loads_later_stands(stay):
    trainer = trainer_of(based())
    start = start_of(trainer)
    node = stay(trainer)
    node.job(pytorch.tensors_of(based(2)))
    trainer.model.load_state_dict(based(3).state_dict())
    assert values(node.job(start)) == values(stay(trainer_of(based(3))).job(start))


def test_a_node_that_ends_leaves_the_last_global_model():
    trainer = trainer_of(normed())
    with Host() as host:
        node = StayingNode(host.offer(trainer, "ada"))
        committed = node.job(start_of(trainer), [1])
        node.rounds(committed, [2])
    assert_matches(committed, trainer.model.state_dict())


def test_another_base_is_refused_also_by_a_trainer_that_missed_describe(stay, tmp_path):
    start = start_of(trainer_of(based()))
    text = fingerprint_of(trainer_of(based()), tmp_path)
    node = stay(trainer_of(based(2)))
    node.announce(start, frozen_fingerprint=text)
    for _ in range(2):
        with pytest.raises(grpc.RpcError, match="frozen weights"):
            node.rounds(start, [1])
    assert "frozen weights '0.weight' differ" in node.join(start, frozen_fingerprint=text)
    assert "malformed" in node.join(start, frozen_fingerprint="[]")
    assert node.join(start) == node.join(start, frozen_fingerprint='{"version":2}') == ""


@pytest.mark.parametrize("options", [{"check_frozen": False}, {"local": "0"}])
def test_an_owner_can_keep_a_base_out_of_the_comparison(options, tmp_path, warned):
    job = demofl.Job("a", "external", {}, frozen_fingerprint=fingerprint_of(trainer_of(based()), tmp_path))
    trainer = trainer_of(based(2), **options)
    assert trainer.describe(job) == trainer_of(based()).describe(job)
    assert fingerprint_of(trainer, tmp_path) == warned() == ""


def test_under_an_epsilon_only_the_owner_hears_of_another_base(tmp_path):
    job = demofl.Job("a", "external", {}, averaging_keys=("epsilon",), frozen_fingerprint=fingerprint_of(trainer_of(based()), tmp_path))
    with pytest.warns(demofl.RunWarning, match="frozen weights '0.weight' differ") as caught:
        warnings.simplefilter("error", demofl.RunWarning)  # even this must not make the trainer refuse
        assert trainer_of(based(2)).describe(job)
    assert caught.pop(demofl.RunWarning).message.diagnostic.audience == "owner"


def test_buffers_and_short_tensors_have_no_fingerprint(tmp_path):
    model = based()
    model[0].register_buffer("means", torch.randn(100))
    assert list(fingerprint.parse(fingerprint_of(trainer_of(model), tmp_path))) == ["0.weight"]


@pytest.mark.parametrize("shape", [(32,), (64, 64), (512, 256)])
@pytest.mark.parametrize("dtype", [torch.bfloat16, torch.float16, torch.float64])
def test_rounding_matches_and_fine_tuning_does_not(shape, dtype):
    def matches(written, own):
        return fingerprint.parse(fingerprint.text_of({"w": written}))["w"].matches(own)

    torch.manual_seed(0)
    for base in [*(0.02 * torch.randn(10, *shape)), torch.full(shape, 1.0039)]:
        rounded = base.to(dtype)
        change = torch.randn(shape) * base.abs().mean()
        assert matches(base, rounded) and matches(rounded, base) and matches(base, rounded.float())
        assert not matches(base, base + 0.002 * change) and not matches(rounded, base + 0.2 * change)


def test_a_stored_fingerprint_keeps_its_meaning():
    stored = '{"version":1,"tensors":{"w":[[20000],false,[-2957629.0,497168.2,-375096.9,737014.6]]}}'
    assert fingerprint.parse(stored)["w"].matches(torch.arange(20_000.0))


def test_the_module_moves_only_when_asked():
    moves = []
    model = normed()
    model.to = moves.append
    trainer_of(model)
    trainer_of(model, device="cpu")
    assert moves == ["cpu"]


def test_an_earlier_model_beside_the_final_local_tensors_is_refused():
    trainer = trainer_of(normed(), local="2")
    start = start_of(trainer)
    with Host() as host:
        node = StayingNode(host.offer(trainer, "ada"))
        best = node.job(start, [1])
        final = node.rounds(best, [2])
        host.load_result(final)
    trainer.load_result(final)
    trainer.load_result(start)
    with pytest.raises(ValueError, match="this is an earlier one"):
        trainer.load_result(best)
    demofl.pytorch.load(trainer.model, best, strict=False)
    assert trainer.model[0].weight.tolist() == best["0.weight"].tolist()
