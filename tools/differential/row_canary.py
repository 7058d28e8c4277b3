"""A patient's row is nowhere at a node but in its state folder, whatever a job's code does, and not even there after a crash."""

import contextlib
import os
import pathlib
import struct

import demofl
import numpy as np
from function_canary import found_in
from function_hospitals import Hospitals, rows_of
from harness.waiting import wait_for

FUNCTIONS = '''
import os, pathlib, resource, time, warnings
import demofl

def age(table):
    return repr(float(table["age"].iloc[0]))

@demofl.summed(by_site=True)
def raises(table):
    warnings.warn(age(table))
    raise ValueError(age(table))

@demofl.summed(by_site=True)
def crashes(table):
    print(age(table), "core", resource.getrlimit(resource.RLIMIT_CORE), flush=True)
    os.abort()

@demofl.summed(by_site=True)
def hangs(table):
    pathlib.Path("/job/out/rows").write_text(age(table))
    time.sleep(600)
'''
TRAINING = '''
import numpy, demofl
table, weights = demofl.table(), {"w": numpy.zeros(2, "float32")}
for round in demofl.client.rounds(weights):
    raise ValueError(repr(float(table["age"].iloc[0])))
'''
FAILS_AT_START = 'import demofl\nraise ValueError(repr(float(demofl.table()["age"].iloc[0])))\n'
AGE = rows_of(0)[0, 1]
NEEDLES = {"float": np.float64(AGE).tobytes(), "text": repr(float(AGE))[:12].encode()}


def files_with_the_row(*places):
    """A file may vanish during the search."""
    found = []
    for file in [file for place in map(pathlib.Path, places) for file in [place, *place.rglob("*")]]:
        with contextlib.suppress(OSError):
            if file.is_file() and found_in([file.read_bytes()], NEEDLES):
                found.append(file)
    return found


def require_row_only_in_state(owner, after):
    found = files_with_the_row("tmp", "server", f"{owner}.out", f"{owner}.err", "server.out", "server.err")
    assert not found, f"after {after}, the row is in {found}"


def fail_functions(hospitals, owner):
    with hospitals.open_approved() as sites:
        for function in ["raises", "crashes"]:
            with contextlib.suppress(demofl.SiteFunctionError):
                sites.call(function, {}, returns=0.0)
            wait_for(lambda: files_with_the_row(f"{owner}/calls"), "the details in the state folder")
            require_row_only_in_state(owner, f"a function that {function}")
    details = "".join(file.read_text() for file in files_with_the_row(f"{owner}/calls"))
    assert "core (0, 0)" in details, "crashing code can leave a core dump"


def fail_training(hospitals, owner, script, name):
    folder = pathlib.Path(name)
    folder.mkdir()
    (folder / "train.py").write_text(script)
    header = b'{"w":{"dtype":"F32","shape":[2],"data_offsets":[0,8]}}'
    pathlib.Path("start.safetensors").write_bytes(struct.pack("<Q", len(header)) + header + bytes(8))
    keys = [f"code={folder}", "start=start.safetensors", "schema=schema.json", f"sites={','.join(hospitals.names)}"]
    failures = len(files_with_the_row(f"{owner}/job-code"))
    hospitals.operate("job", "submit", *[f"--set={key}" for key in keys])
    hospitals.approve_job()
    wait_for(lambda: len(files_with_the_row(f"{owner}/job-code")) > failures, "the output in the state folder")
    number = hospitals.operate("job", "list")[-1]["number"]
    with contextlib.suppress(Exception):  # it may have failed already
        hospitals.operate("job", "stop", str(number))
    assert "job's code failed" in pathlib.Path(f"{owner}.err").read_text()
    require_row_only_in_state(owner, "training code that raises")


def kill_during_a_call(hospitals, owner):
    hospitals.open_approved()
    number = str(hospitals.operate("job", "list")[-1]["number"])
    hospitals.start("caller", hospitals.administrator_command("job", "call", number, "hangs", "--returns=1.5"))
    wait_for(lambda: files_with_the_row(f"{owner}/scratch"), "the call to begin")
    hospitals.kill(owner)
    require_row_only_in_state(owner, "kill -9")
    hospitals.kill("caller")
    hospitals.kill("server")
    hospitals.restart(owner)
    wait_for(lambda: not files_with_the_row(f"{owner}/scratch"), "the restarted node to delete the rows")


def row_canary():
    temporary = pathlib.Path("tmp").absolute()
    temporary.mkdir()
    with Hospitals(environment={**os.environ, "TMPDIR": str(temporary)}) as hospitals:
        pathlib.Path("code/sites.py").write_text(FUNCTIONS)
        owner = hospitals.names[0]
        hospitals.start_servers()
        hospitals.start_nodes()
        fail_functions(hospitals, owner)
        fail_training(hospitals, owner, TRAINING, "training")
        fail_training(hospitals, owner, FAILS_AT_START, "failing-start")
        kill_during_a_call(hospitals, owner)
    print("  after failing, crashing and killed code, a row is neither in a node's output nor in the temporary folder")
