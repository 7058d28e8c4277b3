"""The decision rule of scripts/compare, and the command itself with stand-ins for the program."""

import contextlib
import os
import subprocess
import sys
from pathlib import Path

import pytest

if sys.version_info < (3, 11):
    pytest.skip("the scripts need Python 3.11", allow_module_level=True)

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "scripts" / "comparing"))
from compare_rule import Comparison, lower_bound, measure_until_settled  # noqa: E402

on_linux = pytest.mark.skipif(sys.platform != "linux" or not (ROOT / ".git").exists(), reason="the comparison needs Linux and a git clone")


def with_ratios(*ratios):
    return Comparison([1.0] * len(ratios), list(ratios))


@pytest.mark.parametrize("ratios, is_loss, is_unclear", [
    ((1.0, 0.98, 1.02), False, False),
    ((0.5, 0.5, 0.5), False, False),
    ((1.15, 1.15, 1.15), False, False),
    ((1.16, 1.16, 1.16), True, False),
    ((1.0, 1.0, 3.0), False, False),
    ((1.1, 1.3, 1.5), False, True),
    ((1.2, 1.3, 3.0), True, False),
    ((0.9, 1.2, 1.3, 1.3, 1.3, 1.5), True, False),
    ((1.2,), True, False),
])
def test_a_loss_is_a_ratio_that_exceeds_the_limit_by_more_than_its_noise(ratios, is_loss, is_unclear):
    comparison = with_ratios(*ratios)

    assert (comparison.is_loss, comparison.is_unclear) == (is_loss, is_unclear)


def test_the_ratio_is_taken_pair_by_pair_so_that_a_drift_of_the_machine_cancels():
    comparison = Comparison(baseline=[1, 2, 4], candidate=[1.5, 2.4, 5.2])

    assert comparison.ratio == pytest.approx(1.3)
    assert comparison.noise == pytest.approx(0.1)


# R's qbinom(1/8 + 1e-9, pairs, 0.5), and at least 1.
@pytest.mark.parametrize("pairs, rank", [(1, 1), (3, 1), (5, 1), (6, 2), (8, 2), (9, 3), (20, 7)])
def test_the_lower_bound_is_the_sign_tests(pairs, rank):
    assert lower_bound(list(range(pairs, 0, -1))) == rank


@pytest.mark.parametrize("ratios, pairs, is_loss", [
    ([1.0] * 9, 3, False),
    ([1.2] * 3 + [1.0] * 6, 6, False),
    ([1.2] * 5 + [1.0] * 4, 9, False),
    ([1.2] * 6 + [1.0] * 3, 9, False),
    ([1.2] * 7 + [1.0] * 2, 9, True),
    ([1.0] + [1.2] * 8, 9, True),
    ([0.2] + [3.0] * 8, 9, True),
])
def test_a_loss_is_reported_only_if_it_lasts_for_three_times_the_pairs(ratios, pairs, is_loss):
    comparison = measure_until_settled(lambda last: {"time": with_ratios(*ratios[:last])}, pairs=3)["time"]

    assert (len(comparison.ratios), comparison.is_loss) == (pairs, is_loss)


@pytest.fixture
def compare(tmp_path):
    """Runs the command on two shell scripts, each of which notes its name when it starts."""
    pytest.importorskip("pandas")

    def run(baseline, candidate, *options):
        command = [ROOT / "scripts" / "compare", "--baseline=HEAD", f"--cache={tmp_path / 'cache'}", *options]
        for side, line in ("baseline", baseline), ("candidate", candidate):
            program = tmp_path / side
            program.write_text(f"#!/bin/sh\necho {side} >> '{tmp_path}/order'\n{line}\n")
            program.chmod(0o755)
            command.append(f"--{side}-program={program}")
        return subprocess.run(command, env={**os.environ, "PYTHON": sys.executable}, capture_output=True, text=True)
    return run


def holding(megabytes):
    """A program whose child holds memory long enough to be sampled."""
    return f"'{sys.executable}' -S -c 'import time; held = b\"x\" * {megabytes} * 10**6; time.sleep(1)'"


@on_linux
def test_the_command_alternates_and_fails_on_a_confirmed_loss_of_a_childs_memory(compare, tmp_path):
    ended = compare(holding(20), holding(60), "--only=describe", "--pairs=1")

    assert ended.returncode == 1, ended.stderr
    assert "Failed: a loss of over 15 % beyond the noise in describe." in ended.stdout
    before, after, _, _, verdict = next(line for line in ended.stdout.splitlines() if "memory (MB)" in line).split()[-5:]
    assert float(after) - float(before) == pytest.approx(40, abs=2) and verdict == "LOSS"
    assert (tmp_path / "order").read_text().split() == ["baseline", "candidate", "candidate", "baseline", "baseline", "candidate"]


@on_linux
def test_an_accepted_loss_passes(compare):
    ended = compare("", holding(20), "--only=describe", "--pairs=1", "--accept-loss=describe")

    assert ended.returncode == 0, ended.stderr
    assert "Accepted losses: describe." in ended.stdout


@on_linux
def test_a_program_that_fails_quickly_does_not_pass(compare):
    ended = compare("", "echo broken; exit 3", "--only=start", "--accept-loss=start")

    assert ended.returncode == 1
    assert "the exit code 3:\nbroken" in ended.stderr and "Failed: start did not run to the end" in ended.stdout


@on_linux
def test_a_commit_is_built_once_and_a_failed_build_is_not_kept(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "scripts" / "lib")
    import compare_builds

    @contextlib.contextmanager
    def clone_of(commit):
        yield tmp_path

    def publishes(line):
        publish.write_text(f'#!/bin/sh\nmkdir "$4/$2" && echo {line} > "$4/$2/demofl" && [ {line} != broken ]\n')
        publish.chmod(0o755)

    publish = tmp_path / "scripts" / "publish"
    publish.parent.mkdir()
    monkeypatch.setattr(compare_builds, "fresh_clone", clone_of)
    publishes("broken")
    with pytest.raises(SystemExit, match="exit code 1"):
        compare_builds.build_of("HEAD", None, tmp_path / "cache")

    for line in "first", "second":
        publishes(line)
        build = compare_builds.build_of("HEAD", None, tmp_path / "cache")
        assert build.program.read_text() == "first\n"
    assert (build.package / "demofl" / "__init__.py").is_file()
