"""A Flower client object's personal layers go with their job, or the analyst learns that they are missing."""

import copy
import types

import numpy as np
import pytest
from staying_node import StayingNode
from test_flower import NumPyClient

import demofl
from demofl._serving.hosting import Host
from demofl._serving.job_states import KEPT_RUNS
from demofl.flower import FlowerTrainer

START = {"w": np.zeros(2, np.float32)}


class Personal(NumPyClient):
    """The head is the loss, and counts the job's rounds. The learner also keeps a copy of the model and a count of all rounds."""

    def __init__(self, delegates=True, uses_head=True):
        self.delegate = types.SimpleNamespace() if delegates else None
        self.uses_head = uses_head
        vars(self.learner).update(head=np.zeros(1), model=None, rounds=0.0)

    @property
    def learner(self):
        return self.delegate or self

    def fit(self, parameters, config):
        self.learner.head += 1
        self.learner.rounds += 1
        self.learner.model = parameters[0] + self.learner.head
        return [self.learner.model], 1, {"loss": 0.0}

    def evaluate(self, parameters, config):
        self.learner.model = parameters[0]
        return float(self.learner.head[0] if self.uses_head else self.learner.model[0]), 1, {}


@pytest.fixture
def stay():
    with Host() as host:
        yield lambda client: StayingNode(host.offer(client, "ada"))


def evaluated(node, model):
    node.join(model, only_evaluates=True)
    [reply] = node.call(node.requests(model, stage="evaluation"))
    return reply.summary.loss_sum, reply.summary.untrained_local


@pytest.mark.filterwarnings("error::demofl.RunWarning")
@pytest.mark.parametrize("delegates", [False, True])
def test_a_resumed_job_and_its_evaluation_have_their_own_layers(stay, delegates):
    node = stay(Personal(delegates))
    stopped = node.job(START, run="stopped")
    assert node.job(START, [1])["w"][0] == 1
    node.join(START, run="stopped")
    final = node.rounds(stopped, [3])
    node.job(START, [1])

    assert final["w"][0] == 1 + 2 + 3 and evaluated(node, final) == (3, False)


def test_inner_numbers_that_are_no_layer_never_go_back(stay):
    class Private(Personal):
        def fit(self, parameters, config):
            self.learner.epsilon += 1
            return super().fit(parameters, config)

        def evaluate(self, parameters, config):
            return float(self.learner.head[0] + self.learner.epsilon), 1, {}

    client = Private()
    client.learner.epsilon = 0.0
    node = stay(client)
    node.job(START)
    node.job(START)

    assert (client.learner.head[0], client.learner.rounds, client.learner.epsilon) == (2, 4, 4)


@pytest.mark.parametrize("uses_head", [False, True])
@pytest.mark.parametrize("delegates", [False, True])
def test_a_model_without_its_layers_is_marked_only_if_they_matter(stay, recwarn, delegates, uses_head):
    node = stay(Personal(delegates, uses_head))
    earlier = node.job(START, [1])
    node.rounds(earlier, [2])

    assert evaluated(node, earlier) == ((0, True) if uses_head else (1, False))
    assert any(caught.category is demofl.RunWarning for caught in recwarn) == uses_head


def test_a_job_that_returns_after_too_many_others_is_refused(stay):
    node = stay(Personal())
    node.job(START, [1], run="stopped")
    for _ in range(KEPT_RUNS + 1):
        node.job(START, [1])
    assert "after more than 4 others, so its local tensors are lost" in node.join(START, "stopped")


@pytest.mark.parametrize("shared, is_personal", [(["weight"], True), (["weight", "bias"], False)])
def test_a_new_client_shows_its_own_layers_in_its_module(warned, shared, is_personal):
    from torch_reference import nn, plan, torch

    class Client(NumPyClient):
        def __init__(self):
            self.net = nn.Linear(2, 1)
            self.teacher = copy.deepcopy(self.net)

        def evaluate(self, parameters, config):
            self.net.load_state_dict(dict(zip(shared, map(torch.tensor, parameters))), strict=False)
            return 0.0, 1, {}

        def fit(self, parameters, config):
            self.net.weight.data += 1
            self.net.bias.data += 1
            return [self.net.state_dict()[name].numpy() for name in shared], 1, {"loss": 0.0}

    client = Client()
    model = {name: client.net.state_dict()[name].numpy() + 5 for name in shared}
    evaluation = plan(stage="evaluation", only_evaluates=True)

    assert bool(FlowerTrainer(client).evaluate(model, evaluation).untrained_local) == is_personal
    FlowerTrainer(client).train(model, plan(round=3, trained_before=True))
    assert ("layers of its own, such as 'bias'" in warned()) == is_personal
    assert not FlowerTrainer(client).evaluate(model, evaluation).untrained_local
