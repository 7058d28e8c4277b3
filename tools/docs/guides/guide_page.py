"""Reads the code blocks and markers of a page of the manual. docs/develop/testing.md describes the markers."""
import re
import subprocess
import textwrap
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path

from guide_python import has_module, python_for

ROOT = Path(__file__).resolve().parents[3]
MARKER = re.compile(r"<!-- ([a-z ]+?)(?:: (.+?))? -->")
BLOCK = re.compile(r"(?P<markers>(?:<!--[^\n]*-->\s*)*)^ *```(?P<language>\w*)\n(?P<text>.*?)^ *```", re.MULTILINE | re.DOTALL)
FENCE = re.compile(r"^ *(?:```|~~~)", re.MULTILINE)
FILE_NAME = re.compile(r"(?:#|//|--) ([\w/.-]+\.\w+)\n")
FLAGS = {"varies", "fails"}
MARKERS_WITH_TEXT = {"not run", "tested by", "warning", "after", "needs"}


class Kind(Enum):
    SHELL = auto()
    PYTHON = auto()
    FILE = auto()
    OUTPUT = auto()
    LISTED = auto()
    UNKNOWN = auto()


@dataclass
class Block:
    place: str
    language: str
    text: str
    markers: dict[str, str]

    @property
    def file_name(self) -> str:
        name = FILE_NAME.match(self.text)
        return name[1] if name else ""

    @property
    def reason(self) -> str:
        """Why the block is not run; empty if it is."""
        if self.markers.get("tested by"):
            return f"tested by {self.markers['tested by']}"
        return self.markers.get("not run", "")

    @property
    def kind(self) -> Kind:
        if self.reason:
            return Kind.LISTED
        if self.language == "sh":
            return Kind.SHELL
        if self.language == "text":
            return Kind.OUTPUT
        if self.file_name:
            return Kind.FILE
        return Kind.PYTHON if self.language == "python" else Kind.UNKNOWN


class Page:
    def __init__(self, path: Path, last_section: str = "") -> None:
        self.path = path.resolve()
        self.name = str(self.path).removeprefix(f"{ROOT}/")
        self.text = self.path.read_text(encoding="utf-8")
        if last_section:
            self.text = self.text[:self._end_of(last_section)]
        self.python = python_for(self.marked("needs"))
        self.blocks: list[Block] = []
        for match in BLOCK.finditer(self.text):
            line = self.text.count("\n", 0, match.start("text"))
            markers = dict(MARKER.findall(match["markers"]))
            if "needs" in markers and not has_module(self.python, markers["needs"]):
                markers["not run"] = f"needs {markers['needs']}; set DEMOFL_FRAMEWORKS to a Python that has it"
            block = Block(f"{self.name}:{line}", match["language"], textwrap.dedent(match["text"]), markers)
            if block.kind is Kind.OUTPUT and self.blocks and self.blocks[-1].reason:
                block.markers["not run"] = self.blocks[-1].reason
            self.blocks.append(block)

    def marked(self, marker: str) -> list[str]:
        return [text for name, text in MARKER.findall(self.text) if name == marker and text]

    def with_prerequisites(self) -> list["Page"]:
        """The pages that a reader types, ending with this one."""
        pages = []
        for link in self.marked("after"):
            file, _, section = link.partition("#")
            pages += Page(self.path.parent / file, section).with_prerequisites()
        return pages + [self]

    def markup_faults(self) -> list[str]:
        faults = []
        for name, text in MARKER.findall(self.text):
            if name not in (MARKERS_WITH_TEXT if text else FLAGS):
                faults.append(f"{self.name}: the marker '{name}' is unknown or incomplete.")
        for link in self.marked("after"):
            if f"]({link.partition('#')[0]}" not in self.text:
                faults.append(f"{self.name}: the page continues {link}, but has no link that tells the reader.")
        for test in self.marked("tested by"):
            if not is_test(test):
                faults.append(f"{self.name}: there is no test or script named {test}.")
        if len(FENCE.findall(self.text)) != 2 * len(self.blocks):
            faults.append(f"{self.name}: a fence is not understood. Write three backticks and at most a language.")
        for block in self.blocks:
            if block.kind is Kind.OUTPUT and not block.text.replace("...", "").strip():
                faults.append(f"{block.place}: the block shows no output.")
            if block.kind is Kind.UNKNOWN:
                faults.append(f"{block.place}: the block is neither run nor listed. Give it a language, a file name or a marker.")
            if block.kind is Kind.FILE and block.language in ("python", "r") and not self._uses(block):
                faults.append(f"{block.place}: no block runs or imports {block.file_name}.")
        return faults

    def _uses(self, program: Block) -> bool:
        file = Path(program.file_name)
        # A job names its site functions by their folder.
        name = f'"{file.parent}"' if file.stem == "sites" and file.parent.name else file.name
        use = re.compile(rf"{re.escape(name)}|(from|import) [\w.]*\b{file.stem}\b|\b{file.stem}:\w")
        runnable = [block for block in self.blocks if block.kind is not Kind.LISTED or "needs" in block.markers]
        return any(use.search(block.text) for block in runnable if block is not program)

    def _end_of(self, anchor: str) -> int:
        for section in re.finditer(r"^##+ ([^\n]+).*?(?=^##|\Z)", self.text, re.MULTILINE | re.DOTALL):
            if re.sub(r"[^\w\- ]", "", section[1].lower()).replace(" ", "-") == anchor:
                return section.end()
        raise SystemExit(f"{self.name} has no section #{anchor}. Correct the marker that names it.")


def is_test(name: str) -> bool:
    """Whether the name is a script with any subcommand, a Python test file, or a test class or method."""
    if (ROOT / name.split()[0]).is_file() or (ROOT / "src/python/tests" / name).is_file():
        return True
    declaration = rf"(class|def|void|Task) {re.escape(name.rpartition('.')[2])}\b"
    return subprocess.run(["git", "grep", "--untracked", "-qE", declaration, "tests", "src/python/tests"], cwd=ROOT).returncode == 0
