"""Types blocks into one shell, in Linux namespaces of its own.

The network namespace has only a loopback interface, so every port is free and no other server can be reached.
The kernel ends all processes of the PID namespace when the shell ends.
"""
import os
import re
import shlex
import site
import subprocess
from dataclasses import dataclass
from pathlib import Path

from guide_page import ROOT, Block, Kind

SEPARATOR = "\x1e"
ISOLATED = "setpriv --pdeathsig KILL unshare --map-root-user --net --pid --mount-proc --kill-child".split()
PREAMBLE = r"""
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin ip link set lo up
mount --bind "$GUIDE/hosts" /etc/hosts

# A bare `wait` would ignore exit codes. A process that the page has ended with `kill` is no failure.
wait() {
  local id
  for id in ${*:-$(jobs -p)}; do builtin wait $id || [[ " $guide_killed " = *" $id "* ]] || return 1; done
}
guide_killed=
kill() { guide_killed+=" $*"; builtin kill "$@"; }

guide_fails() {
  local code=0
  "$@" || code=$?
  case $code in 0 | 126 | 127) echo 'The block is marked as failing, but it succeeded or its command was not found.'; exit 1 ;; esac
}

# No page waits for a server or a node that stays. Such a process may be refused later, but its command line must be valid.
guide_check_background() {
  local id
  for id in $(jobs -p); do
    [ -e /proc/$id ] || builtin wait $id || case $? in 2 | 126 | 127) echo 'A command in the background is invalid.'; exit 1 ;; esac
  done
}

guide_python() {
  if [ ! -p "$GUIDE/request" ]; then
    mkfifo "$GUIDE/request" "$GUIDE/reply"
    python3 "$GUIDE_NOTEBOOK" "$GUIDE" &
    disown
  fi
  printf '%s\n' "$PWD" "$1" > "$GUIDE/request"
  return "$(cat "$GUIDE/reply")"
}
"""


@dataclass
class Transcript:
    outputs: list[str]
    """The output of each block that was started."""
    failure: str
    """Why the last of those blocks did not finish; empty if all did."""


def type_blocks(blocks: list[Block], folder: Path, seconds: int, python: str) -> Transcript:
    for name in ("work", "home", "tmp", "bin", "blocks"):
        (folder / name).mkdir()
    write_command(folder / "bin/demofl", ["dotnet", os.path.abspath(os.environ["DEMOFL"])])
    write_command(folder / "bin/python3", [python])
    hosts = {host for block in blocks for host in re.findall(r"[\w.-]+\.example\b(?:\.org)?", block.text)}
    (folder / "hosts").write_text("".join(f"127.0.0.1 {host}\n" for host in ["localhost", os.uname().nodename, *sorted(hosts)]))
    steps = [step_of(block, folder / "blocks" / str(index)) for index, block in enumerate(blocks)]
    steps[-1] += "\nguide_check_background"
    (folder / "script").write_text(f"\nprintf '{SEPARATOR}'\n".join([PREAMBLE, *steps, ""]))

    with open(folder / "output", "ab") as output:
        try:
            shell = subprocess.run(
                [*ISOLATED, "bash", str(folder / "script")], cwd=folder / "work", env=environment(folder),
                stdin=subprocess.DEVNULL, stdout=output, stderr=output, timeout=seconds)
            ending = f"the block ended the shell with exit code {shell.returncode}"
        except subprocess.TimeoutExpired:
            ending = f"the block hangs: the page has run for {seconds} s"

    setup, *outputs = (folder / "output").read_text(encoding="utf-8", errors="replace").split(SEPARATOR)
    if not outputs:
        raise SystemExit(f"{setup}The shell could not be isolated. This script needs util-linux, iproute2 and user namespaces.")
    finished = len(outputs) > len(blocks)
    return Transcript(outputs[:len(blocks)], "" if finished else ending)


def step_of(block: Block, file: Path) -> str:
    file.write_text(block.text, encoding="utf-8")
    path = shlex.quote(str(file))
    if block.kind is Kind.FILE:
        return f"install -D -m 644 {path} {block.file_name}"
    if block.kind not in (Kind.SHELL, Kind.PYTHON):
        return ""
    command = f". {path}" if block.kind is Kind.SHELL else f"guide_python {path}"
    if "fails" in block.markers:
        return f"guide_fails {command}"
    return command


def write_command(file: Path, command: list[str]) -> None:
    file.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
    file.chmod(0o755)


def environment(folder: Path) -> dict[str, str]:
    """An installed DemoFl and its libraries, without the caller's profiles, proxies or state."""
    inherited = {name: value for name, value in os.environ.items() if name.startswith(("DOTNET_", "R_LIBS"))}
    packages = [str(ROOT / "src/python"), *os.environ.get("PYTHONPATH", "").split(":")]
    return inherited | {
        "PATH": f"{folder / 'bin'}:{os.environ['PATH']}",
        "HOME": str(folder / "home"),
        "TMPDIR": str(folder / "tmp"),
        "LANG": "C.UTF-8",
        "DEMOFL": os.path.abspath(os.environ["DEMOFL"]),
        "DEMOFL_COMMAND": "demofl",
        "PYTHONPATH": ":".join(os.path.abspath(package) for package in packages if package),
        "PYTHONUSERBASE": site.getuserbase(),
        "PYTHONDONTWRITEBYTECODE": "1",
        "PYTHONUNBUFFERED": "1",
        "OMP_NUM_THREADS": "1",
        "KERAS_BACKEND": "jax",
        "FLWR_TELEMETRY_ENABLED": "0",
        "GUIDE": str(folder),
        "GUIDE_NOTEBOOK": str(Path(__file__).with_name("guide_notebook.py")),
    }
