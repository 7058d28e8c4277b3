"""Runs the manual's examples as typed, each page in an empty folder, and compares their output with the page."""
import argparse
import shutil
import sys
import tempfile
import textwrap
import time
from collections import Counter
from pathlib import Path

from guide_output import missing_line, unexplained_warnings
from guide_page import ROOT, Kind, Page
from guide_shell import type_blocks

SECTIONS = ("start", "guides", "operate", "concepts")
# Uses the files that the deployment page only shows.
SEQUEL = Path(__file__).with_name("deployment-sequel.md")


def run(page: Page, seconds: int, show: bool, reached: Counter[Kind]) -> list[str]:
    """Returns the page's faults, and counts its blocks that the shell reached."""
    pages = page.with_prerequisites()
    blocks = [block for typed in pages for block in typed.blocks]
    folder = Path(tempfile.mkdtemp(prefix="guide-"))
    transcript = type_blocks(blocks, folder, seconds, page.python)

    faults = []
    latest = ""
    for block, output in zip(blocks, transcript.outputs):
        if block in page.blocks:
            reached[block.kind] += 1
        if block.kind in (Kind.SHELL, Kind.PYTHON):
            latest = output
            if show:
                print(f"--- {block.place}\n{output}", end="")
        if block.kind is Kind.OUTPUT:
            line = missing_line(block, latest)
            if line:
                faults.append(f"{block.place}: this line was not printed: {line}")
    if transcript.failure:
        last = blocks[len(transcript.outputs) - 1]
        faults.append(f"{last.place}: {transcript.failure}.\n{textwrap.indent(transcript.outputs[-1][-1500:], '  | ')}")

    logs = [log.read_text(errors="replace") for log in sorted((folder / "work").rglob("*.log"))]
    printed = "\n".join(["".join(transcript.outputs), *logs])
    faults += [f"{page.name}: the page does not explain: {warning}" for warning in unexplained_warnings(printed, pages)]
    if faults:
        return faults + [f"Its files and output are in {folder}."]
    shutil.rmtree(folder)
    return []


def verdict_of(page: Page, faults: list[str]) -> str:
    """A page is only "ok" if it has blocks, and none of them is left out."""
    if faults:
        return "FAILED"
    if all(block.kind is Kind.LISTED for block in page.blocks):
        return "none"
    return "partly" if any(block.kind is Kind.LISTED for block in page.blocks) else "ok"


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/docs guides", description=__doc__)
    parser.add_argument("pages", nargs="*", type=Path, metavar="PAGE", help=f"a Markdown file (default: all of {', '.join(SECTIONS)})")
    parser.add_argument("--list", action="store_true", help="run nothing: check the markers, and list the blocks that are never run")
    parser.add_argument("--show", action="store_true", help="print the output of every block")
    parser.add_argument("--seconds", type=int, default=300, help="the time after which a page counts as hanging (default: 300)")
    options = parser.parse_args()
    for path in options.pages:
        if not path.is_file():
            parser.error(f"{path} is not a file. Name a page such as docs/guides/tables.md.")
    manual = [path for section in SECTIONS for path in sorted((ROOT / "docs" / section).glob("*.md"))]
    manual.append(ROOT / "docs/reference/admission.md")
    pages = [Page(path) for path in options.pages or [*manual, SEQUEL]]

    failed = 0
    reached: Counter[Kind] = Counter()
    for page in pages:
        start = time.monotonic()
        faults = page.markup_faults()
        if page.blocks and not options.list:
            faults += run(page, options.seconds, options.show, reached)
        print(f"{verdict_of(page, faults):6} {page.name} ({time.monotonic() - start:.0f} s)", *faults, sep="\n  ", flush=True)
        failed += bool(faults)

    blocks = [block for page in pages for block in page.blocks]
    listed = [block for block in blocks if block.kind is Kind.LISTED]
    if listed:
        print("\nNot run:", *(f"{block.place}: {block.reason}" for block in listed), sep="\n  ")
    print(f"\nPages: {len(pages)}, of which {failed} failed. Blocks: {len(blocks)}, of which {reached[Kind.SHELL] + reached[Kind.PYTHON]} "
          f"run, {reached[Kind.FILE]} saved as files, {reached[Kind.OUTPUT]} compared with the output and {len(listed)} listed.")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
