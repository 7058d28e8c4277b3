"""The owners' decisions in ordinary studies from R, with kits as issued: scripts/differential ordinary [flchain|rotterdam|pbc|paper]...

Each study has 18 questions in a project with default terms, at three sites. An owner may be asked about the project, and twice more.
The study paper has only the questions of docs/guides/paper.md, and must need no further decision.
"""

import contextlib
import io
import os
import sys
import tempfile
from pathlib import Path

from demofl._command.program import command
from harness.processes import FOLLOW, Ports, run
from harness.service import SITES, Service
from harness.waiting import require, wait_for

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "src" / "python" / "tests" / "federated"))
from test_project_session import R_PACKAGE, Owner, issue_kits  # noqa: E402

STUDIES = ["flchain", "rotterdam", "pbc", "paper"]
SCRIPT = Path(__file__).with_suffix(".R")
FURTHER_DECISIONS = 2


def requests_in(study, folder):
    """Runs a study whose owners approve everything, and returns each owner's requests."""
    folder.mkdir()
    os.environ["XDG_CONFIG_HOME"] = str(folder / "config")
    with Ports() as ports, Service(folder) as service:
        issue_kits(folder, ports.reserve())
        run(["Rscript", SCRIPT, study, "tables"], folder)
        service.start("server", [*command(), "server", "--config=s1/server.yaml", *FOLLOW]).await_event("listening")
        for site in SITES:
            service.start(site, [*command(), "node", f"--config={site}/node.yaml", *FOLLOW])
        owners = [Owner(service, site) for site in SITES]
        session = service.start("analyst", ["Rscript", SCRIPT, study, "ask"])
        while session.code is None:
            said = session.errors
            wait_for(lambda: session.code is not None or session.errors != said or any(map(Owner.has_request, owners)), "the session")
            for owner in filter(Owner.has_request, owners):
                with contextlib.redirect_stdout(io.StringIO()):
                    owner.decide()

    require(session.code == 0, session.errors)
    for line in session.errors.splitlines():
        if line.startswith("Attack"):
            print(line)
    return [owner.requests for owner in owners]


def main(studies):
    os.environ.pop("DEMOFL_PROFILE", None)
    holds = True
    with tempfile.TemporaryDirectory(prefix="demofl-ordinary.") as temporary:
        run(["R", "CMD", "INSTALL", "--no-docs", f"--library={temporary}", R_PACKAGE], Path(temporary))
        os.environ["R_LIBS"] = os.pathsep.join(filter(None, [temporary, os.environ.get("R_LIBS")]))
        for study in studies:
            for site, (_, *further) in zip(SITES, requests_in(study, Path(temporary, study))):
                print(f"{study}, {site}: the project and {len(further)} further decisions", flush=True)
                for request in further:
                    print(*(f"  {line}" for line in request["summary"]), "", sep="\n")
                holds &= len(further) <= (0 if study == "paper" else FURTHER_DECISIONS)
    return holds


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1:] or STUDIES))
