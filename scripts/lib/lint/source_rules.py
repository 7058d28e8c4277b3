"""The invariants of docs/develop/invariants.md that a search of the C# sources can hold."""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass
from typing import Iterator

import checkout
from checkout import Texts


@dataclass(frozen=True)
class Rule:
    """No line may match `pattern` in a file whose path matches `among` and none of `allowed`. All are regular expressions."""

    remedy: str
    pattern: str
    among: str = ""
    allowed: tuple[str, ...] = ()

    def check(self, sources: Texts) -> Iterator[str]:
        pattern = re.compile(self.pattern, re.MULTILINE)
        for path, text in sources.items():
            if not re.search(self.among, path) or any(re.search(allowed, path) for allowed in self.allowed):
                continue
            for match in pattern.finditer(text):
                line = text.count("\n", 0, match.end()) + 1
                yield f"{path}:{line}: {self.remedy}"


def files(*names: str) -> tuple[str, ...]:
    return tuple(rf"/{name}\.cs$" for name in names)


HOSTS = r"/DemoFl\.(Coordinator|Node|Mesh|Relay|Institution|Hosting)/"

# The tasks' folders, the facades that users' programs read, and the migrations. Only training's definition creates Checks.
KNOW_TASKS = (
    r"DemoFl\.Jobs/Tasks/|DemoFl\.Trees/|/JobValues\.|/Migration/|DemoFl\.Coordinator/(Job\.cs|Checks/)",
    *files("TrainingDefinition", r"DemoFl\.Node/ITrainer", "JobEntry"),
)

KIND_OF_JOB = Rule(
    "Ask the job for a property, and not for its kind.",
    r"\bIs(Ledger|Private|Query|Coopetitive)\b|\b(is|as|not|or|case|Task:) (?!TableTask)[A-Z]\w+Task\b"
    r'|(job|Job|Terms)\.Subject( (is|is not|==|!=) null|\?\.| \?\? "training|\.Length == 0)|job is \{ Subject:|\{ Subject: null'
    r"|[=!]= (TreeRun\.Subject|TreeKeys\.|LedgerLayout\.)|(TaskName|Task\.Name|Definition\.Handler) ([=!]=|is) "
    r"|(?<!class )\b(Training|Sums)Definition\b",
    allowed=KNOW_TASKS,
)

TYPE_OF_TASK = Rule(
    "A host uses the types of one task only to list a job's tensors.",
    r"\b(Training|Tree|Plan|Study)State\b|\b(is|as|not|or|case) (Training|Table|\w*Tree|Study|Plan)Run\b"
    r"|[jJ]ob\.(Parameters|Begin|About)\b|\bas (Node\.)?TableTrainer\b|\[StudyPlan\.Name\]|\bTreesFile\."
    r"|\bnew TrainingChecks\b|\bIsTraining\b|[=!]= \w*Declarations\.\w+\b(?!\()",
    among=HOSTS,
    allowed=(*KNOW_TASKS, *files("BestModel", "JobAnnouncement")),
)

TYPE_OF_REQUEST = Rule(
    "A host tells round requests apart only to validate them, in AnnouncedJob.",
    r"(\b(is|as|not|or|case) |: )(RoundSpec|SubjectOrder)\b|\((RoundSpec|SubjectOrder)\)|^ *(RoundSpec|SubjectOrder) .*=>",
    among=HOSTS,
    allowed=(*KNOW_TASKS, *files("AnnouncedJob")),
)

RULES = (
    KIND_OF_JOB,
    TYPE_OF_TASK,
    TYPE_OF_REQUEST,
    Rule("Decide by the TrainerCallKind.", r"\bOnlyEvaluates\b|\.Plan\.Stage\b", allowed=(*KNOW_TASKS, *files("TrainerCallKinds"))),
    Rule("The protocol's only cryptography is a hash.", r"System\.Security", among=r"/DemoFl\.Protocol/", allowed=files("Hash256")),
    Rule("No task reads the owner's policy.", r"\b(Owner|Node)Policy\b", among=r"/DemoFl\.(Rounds|Analytics|Learning|Trees|Ledger|Jobs)/"),
    Rule(
        "Only the gate admits a job. An earlier decision is read only to word a request.",
        r"\bGate\.(LastDecision|Decisions|ReadableDecisions)\(",
        allowed=(
            r"/DemoFl\.(Cli|Consent)/",
            *files("CodeStore", "DatasetConsent", "DeniedQuestions", "JobConsent", "PartyProjects", "PersonRequest", "PlanReview"),
            *files("EarlierDenials"),
        ),
    ),
    Rule(
        "Only a folder Migration knows earlier releases.",
        r"(?i)release ?\d|(?<![\d.])0\.[1-9]\.0\b|(earlier|older) release\b|IsLegacy",
        allowed=("/Migration/",),
    ),
    Rule(
        "Start a web host from BareHost, which has no ambient configuration.",
        r"WebApplication\.Create(?!EmptyBuilder)|\.Create(Default|Application)Builder|new (Web)?HostBuilder\b",
    ),
    Rule("Start a web host from BareHost.", r"WebApplication\.CreateEmptyBuilder", allowed=files("BareHost")),
    Rule(
        "Take the streams, the environment and the working folder from the CommandContext.",
        r"(?<![\w.])Console\.(In|Out|Error|Write\w*|Read\w*|Is\w+)\b|Environment\.(GetEnvironmentVariable|CurrentDirectory)"
        r"|new ProcessStartInfo",
        # A scheduler's agents and their relay always have processes of their own.
        allowed=(
            *files("CommandContext", "MappedMemory", "OtlpExport", "RedirectedOutput", "StartInfo"),
            *files("PodAgent", "RemoteAgent", "RemoteRelay", "SlurmAgent"),
        ),
    ),
    # The node log is a stored hash chain, whose envelope RecordLine reads and writes.
    Rule("Build and read an event through its record.", r'\["event"\]|"event":|, "event", kind', allowed=files("RecordLine")),
    Rule(
        "Read an event's field through its record.",
        r'\w\["[a-z]\w*"\](?! = )|\.(Text|Count)\("',
        among=r"DemoFl\.Coordinator/Events/|/Reports/|DemoFl\.Hosting/|/Demos/|Cli/Output/|/Commands/Job/",
    ),
    Rule(
        "Name a child process's flag by its constant in Flags.",
        r'"--[a-z-]+["=]',
        among=r"(LocalRun|LocalIdentities|LocalNode|KitTemplates)\.cs|/Demos/",
    ),
)

# Files of release 1 name these types by their namespace. JobEntry completes a generated message.
SETTLED_NAMESPACES = (
    *files("DisclosureLogPlace", "DropReasons", "FullDisk", "GuaranteeTerms", "Job", "JobEntry", "MemoryLimit", "NoAnswerException"),
    *files("Plot", "PlotText", "SiteVersions", "TaskProgress", "TaskResult"),
)


def check_namespaces(sources: Texts) -> Iterator[str]:
    """A namespace begins with its project's name. Public types keep the one that users' programs name."""
    for path, text in sources.items():
        project = path.split("/")[2]
        declared = re.search(r"(?m)^namespace ([\w.]+)", text)
        if not declared or f"{declared[1]}.".startswith(f"{project}."):
            continue
        if not re.search(r"(?m)^public ", text) and not any(re.search(settled, path) for settled in SETTLED_NAMESPACES):
            yield f"{path}: Use the namespace {project}, or one within it."


def check_checkout(added: set[str]) -> Iterator[str]:
    sources = checkout.read("src/*.cs")
    for rule in RULES:
        yield from rule.check(sources)
    yield from check_namespaces({path: text for path, text in sources.items() if path in added})


if __name__ == "__main__":
    # The input lists the files that were added after release 1.
    sys.exit(checkout.report(check_checkout(set(sys.stdin.read().splitlines()))))
