"""Trainers and copies of data on a machine with other users and processes."""

import os
import shutil
import tempfile

import grpc
import numpy as np
import pytest

import demofl
from demofl._serving import callers
from demofl._serving.hosting import Host
from demofl.arrays import FunctionTrainer


@pytest.mark.parametrize("address, mode, trust, warnings", [
    ("http://127.0.0.1:0", 0o700, False, 0), ("unix:s", 0o1777, True, 0), ("unix:s", 0o1777, False, 1), ("unix:s", 0o755, False, 0)])
def test_an_address_that_other_users_can_reach_warns(address, mode, trust, warnings, tmp_path, monkeypatch, recwarn):
    monkeypatch.chdir(tmp_path)
    tmp_path.chmod(mode)
    demofl.start(FunctionTrainer(print), address, trust_users=trust).stop()
    assert sum("Every user" in str(caught.message) for caught in recwarn) == warnings


@pytest.mark.skipif(not callers.can_identify(), reason="needs Linux's tables of sockets")
def test_a_port_answers_only_its_own_user_unless_all_are_trusted(serve, monkeypatch):
    trainer = FunctionTrainer(lambda parameters, plan: demofl.Update(parameters, 10, 0.0, 0, 0))
    guarded = serve(trainer)
    trusting = serve(trainer, trust_users=True)
    model = {"w": np.ones(2, np.float32)}
    assert guarded.train(model)[1].sample_count == 10

    another_user = os.geteuid() + 1
    monkeypatch.setattr(os, "geteuid", lambda: another_user)
    with pytest.raises(grpc.RpcError, match="answers only the user who has started it"):
        guarded.train(model)
    assert trusting.train(model)[1].sample_count == 10


@pytest.mark.parametrize("ends, inode, users", [
    ("0100007F:C350 0100007F:1B9F", 77, [1000]),
    ("0000000000000000FFFF00000100007F:C350 0000000000000000FFFF00000100007F:1B9F", 77, [1000]),
    ("0100007F:1B9F 0100007F:C350", 77, []),
    ("0200007F:C350 0100007F:1B9F", 77, []),
    ("0100007F:C350 0100007F:1B9F", 0, [])])
def test_a_caller_is_the_user_of_its_own_open_socket(ends, inode, users):
    row = f"   1: {ends} 01 00000000:00000000 00:00000000 00000000  1000        0 {inode} 1"
    assert list(callers.users_of("127.0.0.1:50000", "127.0.0.1:7071", [row])) == users


def test_a_port_is_refused_where_callers_are_unknown(monkeypatch):
    monkeypatch.setattr(callers, "can_identify", lambda: False)
    with pytest.raises(demofl.AddressError, match="every user could call.*--trust-users"):
        demofl.start(FunctionTrainer(print), "http://127.0.0.1:0")
    demofl.start(FunctionTrainer(print), "http://127.0.0.1:0", trust_users=True).stop()


def test_only_the_copies_of_a_process_that_has_ended_are_deleted(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    with Host() as living:
        (living.folder / "dataframe-1.parquet").touch()
        killed = shutil.copytree(living.folder, tmp_path / "demofl-killed")
        unmarked = shutil.copytree(living.folder, tmp_path / "demofl-other", ignore=shutil.ignore_patterns("in-use"))

        Host().close()

        assert [folder.exists() for folder in (living.folder, unmarked, killed)] == [True, True, False]
