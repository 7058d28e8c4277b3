"""Runs a page's Python blocks in one interpreter. Requests and exit codes pass through two named pipes in the given folder."""
import os
import sys
import traceback
import types
from pathlib import Path


def serve(pipes: Path) -> None:
    notebook = types.ModuleType("__main__")
    sys.modules["__main__"] = notebook
    sys.path[0] = ""
    sys.argv = [""]
    while True:
        folder, file = (pipes / "request").read_text().splitlines()
        os.chdir(folder)
        exit_code = 0
        try:
            exec(compile(Path(file).read_text(encoding="utf-8"), file, "exec"), vars(notebook))
        except (Exception, SystemExit):
            traceback.print_exc()
            exit_code = 1
        (pipes / "reply").write_text(f"{exit_code}\n")


if __name__ == "__main__":
    serve(Path(sys.argv[1]))
