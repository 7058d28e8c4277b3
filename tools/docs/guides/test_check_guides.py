"""Checks the checker on small pages, without DemoFl: python3 -m pytest tools/docs/guides"""
import os
import subprocess
import sys
from pathlib import Path

import pytest


def block(language: str, text: str, marker: str = "") -> str:
    comment = f"<!-- {marker} -->\n" if marker else ""
    return f"{comment}```{language}\n{text}\n```\n\n"


def check(folder: Path, page: str) -> subprocess.CompletedProcess[str]:
    (folder / "page.md").write_text(page)
    (folder / "first.md").write_text("## One\n" + block("sh", "x=1") + "## Two\n" + block("sh", "false"))
    command = [sys.executable, str(Path(__file__).with_name("check_guides.py")), "--seconds", "3", str(folder / "page.md")]
    return subprocess.run(command, env=os.environ | {"DEMOFL": "unused", "TMPDIR": str(folder)}, capture_output=True, text=True)


@pytest.mark.parametrize("page", [
    block("yaml", "# a.yaml\nb: 1") + block("sh", "cat a.yaml") + block("text", "b:   1"),
    block("python", "x = 2") + block("sh", "wait") + block("python", "print(x, 'in 3 s')") + block("text", "2 in 0.1 s"),
    block("sh", "echo loss 0.5 and more") + block("text", "loss 0.61 ...", "varies"),
    block("sh", "false", "fails") + block("sh", "false", "not run: needs Windows") + block("text", "unseen"),
    block("sh", "echo WARNING: a; echo WARNING: bc", "warning: bc") + block("text", "WARNING: a"),
    block("python", "import absent", "needs: absent") + block("text", "unseen"),
    block("sh", "sleep 60 &\nsleep 60 &\nkill $!"),
    block("sh", "getent hosts fl.example") + block("text", "127.0.0.1 fl.example"),
    "[First](first.md)\n" + block("sh", "test $x = 1", "after: first.md#one"),
])
def test_correct_page_passes(tmp_path: Path, page: str) -> None:
    result = check(tmp_path, page)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize("page, fault", [
    (block("sh", "false\ntrue"), "exit code 1"),
    (block("sh", "(sleep 0.2; false) &\nwait"), "exit code 1"),
    (block("sh", "exit 0"), "exit code 0"),
    (block("python", "1 / 0"), "ZeroDivisionError"),
    (block("python", "1 / 0", "needs: json"), "ZeroDivisionError"),
    (block("sh", "true", "fails"), "marked as failing"),
    (block("sh", "echo 0.51") + block("text", "0.5"), "not printed"),
    (block("sh", "echo a; echo b") + block("text", "b\na"), "not printed"),
    (block("sh", "echo WARNING: a; echo WARNING: b > node.log") + block("text", "WARNING: a"), "explain: WARNING: b"),
    (block("sh", "echo WARNING: a") + block("text", "WARNING: ..."), "explain: WARNING: a"),
    (block("sh", "true") + block("text", "..."), "shows no output"),
    (block("sh", "absent", "fails"), "marked as failing"),
    (block("sh", "absent &\nwhile [ -e /proc/$! ]; do sleep 0.01; done"), "in the background"),
    (block("sh title=a", "false"), "fence is not understood"),
    (block("", "true"), "neither run nor listed"),
    (block("python", "# unused.py"), "no block runs"),
    (block("sh", "true", "not run"), "incomplete"),
    (block("sh", "true", "tested by: NoSuchTests"), "no test or script"),
    (block("sh", "true", "after: first.md#one"), "no link"),
])
def test_faulty_page_fails(tmp_path: Path, page: str, fault: str) -> None:
    result = check(tmp_path, page)
    assert result.returncode == 1
    assert fault in result.stdout


def test_page_with_a_missing_module_is_not_reported_as_ok(tmp_path: Path) -> None:
    assert check(tmp_path, block("sh", "true") + block("python", "import absent", "needs: absent")).stdout.startswith("partly")


def test_hanging_page_fails_and_its_detached_process_ends(tmp_path: Path) -> None:
    assert "hangs" in check(tmp_path, block("sh", f"setsid flock {tmp_path}/lock sleep 60 &\nsleep 60")).stdout
    assert (tmp_path / "lock").exists()
    assert subprocess.run(["flock", "--wait", "10", str(tmp_path / "lock"), "true"]).returncode == 0
