"""The six methods, and the Debian packages that each needs."""

from __future__ import annotations

import dataclasses
import importlib.util
import shutil
import subprocess
from pathlib import Path
from typing import Iterable, List, Sequence, Set

EXAMPLES = Path(__file__).resolve().parents[3] / "examples" / "methods"

_BIOCONDUCTOR = ["ALL", "limma", "snpStats"]
_R_DRIVER = ["jsonlite", "processx"]


@dataclasses.dataclass(frozen=True)
class Method:
    name: str
    site_code: str
    """The file that the owners read."""
    sites: Sequence[str] = ("north", "east", "south")
    r_packages: Sequence[str] = ()
    python_modules: Sequence[str] = ()
    programs: Sequence[str] = ()

    @property
    def folder(self) -> Path:
        return EXAMPLES / self.name

    @property
    def is_csharp(self) -> bool:
        return self.site_code.endswith(".cs")


METHODS = {method.name: method for method in [
    Method("expression", "sites/sites.R", r_packages=[*_R_DRIVER, "limma", "ALL"]),
    Method("genome-scan", "sites/sites.py", r_packages=["snpStats"], python_modules=["pandas", "matplotlib"], programs=["plink2"]),
    Method("mixed-model", "sites/sites.R", ["north", "east", "south", "west", "coast", "hills"], [*_R_DRIVER, "lme4"]),
    Method("competing-risks", "sites/sites.R", ["north", "east", "south", "west"], [*_R_DRIVER, "cmprsk", "metafor"]),
    Method("ordinal", "sites/sites.py", r_packages=["MASS", "nnet", "sandwich"], python_modules=["pandas", "matplotlib"]),
    Method("quantiles", "Functions.cs", python_modules=["pandas"]),
]}


def missing_packages(methods: Iterable[Method], needs_sandbox: bool) -> List[str]:
    in_r = _r_packages()
    missing: Set[str] = set()
    for method in methods:
        missing.update(_debian_name(package) for package in method.r_packages if package not in in_r)
        missing.update(f"python3-{module}" for module in method.python_modules if importlib.util.find_spec(module) is None)
        missing.update(program for program in method.programs if shutil.which(program) is None)
        if needs_sandbox and not method.is_csharp and shutil.which("bwrap") is None:
            missing.add("bubblewrap")
    return sorted(missing)


def _r_packages() -> List[str]:
    if shutil.which("Rscript") is None:
        return []
    return subprocess.check_output(["Rscript", "-e", "cat(.packages(all.available = TRUE))"], text=True).split()


def _debian_name(package: str) -> str:
    return f"r-{'bioc' if package in _BIOCONDUCTOR else 'cran'}-{package.lower()}"
