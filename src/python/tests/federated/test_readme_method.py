"""The README's site function, typed as a reader would, beside pandas on the pooled rows."""

import re
import runpy
from pathlib import Path

import pandas as pd

from demofl._command.program import ask

README = Path(__file__).resolve().parents[4] / "README.md"


def test_the_readme_counts_the_deaths_of_the_pooled_rows(real_program, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    ask("data", "example", "trial")
    monkeypatch.chdir(tmp_path / "trial")
    ask("data", "describe", "north.csv", "--target", "died", "--out", "schema.json")
    for name, text in re.findall(r"```python\n# (\S+)\n([^`]+)```", README.read_text(encoding="utf-8")):
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(text)

    runpy.run_path("count.py")

    pooled = pd.concat(pd.read_csv(f"{site}.csv") for site in ("north", "east", "south"))
    deaths = pooled[(pooled["age"] > 60) & (pooled["died"] == "yes")]["arm"].value_counts()
    printed = re.findall(r"^(control|drug) +(\d+)\.0$", capsys.readouterr().out, re.MULTILINE)
    assert {arm: int(count) for arm, count in printed} == deaths.to_dict()
