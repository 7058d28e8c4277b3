"""What a new interpreter can import: the package's modules, and in a spawned worker the classes of a user's file."""

import os
import subprocess
import sys

import pytest
from own_loop import script

import demofl

WORKER = """
import multiprocessing

class Rows:
    def read(self):
        print("read", flush=True)

def trainer():
    worker = multiprocessing.get_context("spawn").Process(target=Rows().read)
    worker.start()
    worker.join()
    raise SystemExit(worker.exitcode)
"""


def output_of(*arguments):
    environment = {**os.environ, "PYTHONPATH": os.path.dirname(demofl.__path__[0])}
    return subprocess.run([sys.executable, *arguments], env=environment, check=True, stdout=subprocess.PIPE, text=True).stdout


@pytest.mark.parametrize("name", ["my-party.py", "site.py", "party.v2.py"])
def test_a_spawned_worker_finds_the_classes_of_a_trainers_file(name, tmp_path):
    (tmp_path / name).write_text(WORKER + "assert __name__ != '__main__'")

    assert output_of("-m", "demofl", f"{tmp_path / name}:trainer", "--listen", f"unix:{tmp_path}/unused") == "read\n"


@pytest.mark.parametrize("condition, words", [("__name__ == '__main__'", "read\n"), ("True", 'under if __name__ == "__main__"')])
def test_a_scripts_worker_reads_or_asks_for_a_main_guard(condition, words, tmp_path, capfd):
    party = script(tmp_path, f"{WORKER}\nif {condition}:\n    loop = rounds(model)\n    trainer()")

    with pytest.raises(demofl.client.ScriptError, match="exited with code"), party:
        pass

    assert words in "".join(capfd.readouterr())


def test_importing_the_package_gives_its_modules_and_loads_no_framework():
    code = "import demofl, sys; demofl.client.rounds, demofl.arrays, demofl.tracking; print('torch' in sys.modules, hasattr(demofl, 'x'))"

    assert output_of("-c", code) == "False False\n"


def test_every_public_module_is_an_attribute_of_the_package():
    modules = {name[:-3] for name in os.listdir(demofl.__path__[0]) if name[0] != "_" and name.endswith(".py")}

    listed = output_of("-c", "import demofl; print(*dir(demofl))").split()

    assert modules - set(listed) == {"lightning", "pytorch", "ray", "scikit", "tracking"}  # these would load their frameworks


def test_the_examples_start_an_assembly_with_dotnet_as_the_package_does(monkeypatch):
    monkeypatch.setenv("DEMOFL", "build/demofl.dll")
    monkeypatch.chdir(os.path.join(os.path.dirname(__file__), "..", "examples"))

    assert output_of("-c", "import federation; print(*federation.DEMOFL)") == "dotnet build/demofl.dll\n"


def test_every_exported_name_is_in_the_namespace_of_the_package():
    assert output_of("-c", "import demofl; print(set(demofl.__all__) - set(vars(demofl)))") == "set()\n"
