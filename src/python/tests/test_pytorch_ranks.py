"""A script with two ranks. ``scripts/differential adapters`` has real launchers and FSDP2."""

import contextlib
import os
import sys
from types import SimpleNamespace

import pytest
from federated.parties import processes_in
from torch_reference import PAIRS, assert_matches, data, nn, plain_loop, plan, pytorch, torch

import demofl
from demofl._serving.figures import Report, figures_of
from demofl._torch.padding import watch_samplers, without_padding
from demofl._torch.rank_reports import RankReports
from demofl.client import Script, ScriptError

# The first process forks the second, and nothing supervises them. They meet in a file, so nothing listens beyond loopback.
SOURCE = """
import os, signal, subprocess, torch, demofl
x, y = torch.load("rows")
store = f"file://{os.getcwd()}/store-{os.getpid()}"
rank = int(os.fork() == 0)
torch.distributed.init_process_group("gloo", store, rank=rank, world_size=2)
model = torch.nn.Linear(3, 2)
model.register_buffer("rounds", torch.tensor(0))
model = torch.nn.parallel.DistributedDataParallel(model)
sampler = torch.utils.data.DistributedSampler(x)
for round in demofl.client.rounds(model, per_rank=True, evaluate=lambda: {"examples": 1 + 2 * rank, "loss": rank}):
    slip = round.plan.config.get("slip")
    model.module.rounds += 1
    if slip == "crash":
        subprocess.Popen(["sleep", "600"], start_new_session=True)
        os._exit(1) if rank else signal.pause()
    while slip == "slow" and not round.cancelled:
        pass
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    for _ in range(2):
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy((model.module if slip == "apart" else model)(x[rank::2]), y[rank::2]).backward()
        optimizer.step()
    round.report(6, loss=rank, rounds=(model.module.rounds.item(), 1))
if rank == 0:
    os.wait()
"""


@pytest.mark.skipif(sys.platform != "linux" or not torch.distributed.is_available(), reason="needs Linux and torch.distributed")
def test_two_ranks_equal_a_plain_loop_also_after_a_cancellation_and_a_crash(tmp_path, monkeypatch, warned):
    variables = {"PYTHONPATH": os.path.dirname(demofl.__path__[0]), "GLOO_SOCKET_IFNAME": "lo", "OMP_NUM_THREADS": "1"}
    monkeypatch.chdir(tmp_path)
    (tmp_path / "train.py").write_text(SOURCE)
    torch.save(PAIRS.tensors, "rows")
    model = nn.Linear(3, 2)
    start = pytorch.tensors_of(model)

    with Script("train.py", launcher=[sys.executable], env=variables) as site:
        offered = site._job_state()
        first = site.train(start, plan())
        assert site.evaluate(start, plan()) == demofl.Evaluation(3, 0, 4)
        with pytest.raises(demofl.TrainingCancelled):
            site.train(start, plan(round=2, config={"slip": "slow"}, cancelled=lambda: True))
        with pytest.raises(ScriptError, match="different weights"):
            site.train(start, plan(round=2, config={"slip": "apart"}))
        with pytest.raises(ScriptError, match="exited with code 1"):
            site.train(start, plan(round=2, config={"slip": "crash"}))
        assert processes_in(tmp_path) == []
        second = site.train(start, plan(round=2))
        site._load_job_state(offered)
        of_next_job = site.train(start, plan())

    assert "started again" in warned() and "shuffles alike" in warned()
    for index, update in [(1, first), (2, second), (1, of_next_job)]:
        assert_matches(update.parameters, plain_loop(model))
        assert (update.sample_count, update.loss_sum, update.metrics) == (12, 6, {"rounds": (2 * index, 2)})


@pytest.mark.parametrize("counts, per_rank, examples, loss", [
    ((12, 12), None, 12, 2), ((6, 6), None, 12, 2), ((9, 3), None, 12, 1.5), ((12,), None, 12, 1), ((7, 7), True, 14, 2),
    ((6, 6), False, 6, 2)])
def test_examples_count_once_however_the_ranks_report_them(counts, per_rank, examples, loss):
    reports = [Report(n, figures_of(n, {"loss": mean, "mae": mean, "dice": (1, 5)})) for n, mean in zip(counts, (1, 3))]
    ranks = SimpleNamespace(count=2, share=lambda step, own: reports if step == "report" else [own])
    ranks.sampler = data.DistributedSampler(PAIRS, 2, 0)

    total = RankReports(ranks, per_rank).combine(reports[0], "training")

    assert total == (examples, figures_of(examples, {"loss": loss, "mae": loss, "dice": (len(counts), 5 * len(counts))}))


@pytest.mark.parametrize("validated, examples", [(20, 40), (50, None), (7, None)])
def test_validation_may_count_per_rank_while_training_counts_the_site_unless_that_is_ambiguous(validated, examples):
    ranks = SimpleNamespace(count=2, share=lambda step, own: [own, own])
    ranks.samplers = [data.DistributedSampler(range(rows), 2, 0) for rows in (100, 40)]
    reports = RankReports(ranks, None)

    assert reports.combine(Report(100, figures_of(100, {"loss": 1})), "training").examples == 100
    with contextlib.nullcontext() if examples else pytest.raises(ScriptError, match="pass per_rank=True"):
        assert reports.combine(Report(validated, figures_of(validated, {"loss": 1})), "evaluation").examples == examples


@pytest.mark.parametrize("rows, count", [(75, 2), (10, 4), (2, 5), (12, 3)])
@pytest.mark.parametrize("per_rank, is_gathered", [(True, False), (False, False), (False, True)])
def test_a_samplers_padding_counts_once(rows, count, per_rank, is_gathered):
    sizes = set()
    with watch_samplers(sizes):
        shares = [list(data.DistributedSampler(range(rows), count, rank)) for rank in range(count)]
    seen = [sum(shares, [])] * count if is_gathered else shares
    examples = len(shares[0]) if per_rank else rows
    figures = [figures_of(examples, {"loss": 2, "scores": demofl.Scores([row % 2 for row in own], logits=own)}) for own in seen]
    ranks = SimpleNamespace(count=count, share=lambda step, own: [Report(examples, part) for part in figures])

    total = without_padding(RankReports(ranks, per_rank).combine(None, "evaluation"), sizes, count)

    assert sorted(total.figures.scores._values[:, 0]) == list(range(rows))
    assert (total.examples, total.figures.evaluated, total.figures.loss_sum) == (rows, rows, pytest.approx(2 * rows))


def test_a_launcher_that_is_missing_or_fails_is_named():
    with pytest.raises(FileNotFoundError, match="launcher 'no-such-run'"):
        Script(__file__, launcher="no-such-run --fast")
    with pytest.raises(ScriptError, match="code 3 before it reached"), Script(__file__, launcher=[sys.executable, "-c", "exit(3)"]):
        pass
