"""The commands that run one job file at local sites, through each of DemoFl's interfaces."""

import os
import subprocess
import sys
from pathlib import Path

INTERFACES = ["command", "python", "r", "csharp"]

# Each of these programs takes JOB FOLDER FILE...
PYTHON = "import sys, demofl; job, folder, *files = sys.argv[1:]; demofl.run(files, job, folder=folder, progress=False)"
R = "given <- commandArgs(TRUE); result <- demofl::rehearse(as.list(given[-(1:2)]), given[1], folder = given[2], progress = FALSE)"
CSHARP = """
using DemoFl.Sdk;

var parties = args[2..].Select(path => Party.FromTable(Path.GetFileNameWithoutExtension(path), path));
await Federation.RunAsync(parties, new JobOptions { File = args[0] }, new LocalRunOptions { Folder = args[1] });
"""


def build_csharp(folder: Path) -> None:
    """Builds the C# program outside the repository, so that it has the runtime's default settings, as a user's has."""
    library = Path(__file__).resolve().parents[3] / "src" / "Apps" / "DemoFl.Sdk" / "DemoFl.Sdk.csproj"
    source = folder / "timed.cs"
    # As an option, the output folder would apply to the libraries too, and make them compile again.
    source.write_text(f"#:project {library}\n#:property PublishAot=false\n#:property OutDir={folder / 'csharp'}/\n{CSHARP}")
    options = ["-c", "Release", "-p:RunAnalyzers=false", "-v", "quiet"]
    subprocess.run(["dotnet", "build", str(source), *options], stdout=sys.stderr, check=True)


def command_of(interface: str, job: Path, run: Path, files: list[Path], built: Path) -> list[str]:
    """The command line. ``built`` is the folder that ``build_csharp`` was given."""
    if interface == "command":
        program = os.environ["DEMOFL"]
        start = ["dotnet", program] if program.endswith(".dll") else [program]
        return [*start, "run", str(job), f"--folder={run}", *(f"--party={file}" for file in files)]
    starts = {
        "python": [sys.executable, "-c", PYTHON],
        "r": ["Rscript", "--vanilla", "-e", R],
        "csharp": ["dotnet", str(built / "csharp" / "timed.dll")],
    }
    return [*starts[interface], *map(str, [job, run, *files])]
