"""Compares printed output with the output and warnings that a page shows."""
import re

from guide_page import Block, Kind, Page

TIME = re.compile(r"\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:[\d.]+)?Z?)?|\d\d:\d\d:\d\d|\b\d[\d.]* m?s\b")
NUMBER = re.compile(r"-?\d+(,\d{3})*(\.\d+)?([eE][-+]?\d+)?")
WARNING = re.compile(r"WARNING|[Ww]arning:|^\s*[Ww]arn(ing)?\b| (warn|fail|crit): ")
# Pages start a server and its nodes at once, so whether a node has to retry is a matter of timing.
SERVER_IS_STARTING = re.compile(r"does not answer \(Connection refused\); trying again|No server coordinates a run yet")


def normalised(text: str, quote: Block) -> str:
    text = TIME.sub("TIME", " ".join(text.split()))
    return NUMBER.sub("0", text) if "varies" in quote.markers else text


def missing_line(quote: Block, output: str) -> str:
    """The first line of the quote that the output lacks at its place; empty if it has them all."""
    rest = normalised(output, quote)
    for line in quote.text.splitlines():
        parts = [re.escape(normalised(part, quote)) for part in line.split("...")]
        if not any(parts):
            continue
        found = re.search(r"(?<!\S)" + ".*?".join(parts) + r"(?!\S)", rest)
        if not found:
            return line
        rest = rest[found.end():]
    return ""


def unexplained_warnings(output: str, pages: list[Page]) -> list[str]:
    warnings = dict.fromkeys(line for line in output.splitlines() if WARNING.search(line) and not SERVER_IS_STARTING.search(line))
    return [warning for warning in warnings if not any(explains(page, warning) for page in pages)]


def explains(page: Page, warning: str) -> bool:
    if any(part in warning for part in page.marked("warning")):
        return True
    for quote in page.blocks:
        if quote.kind is not Kind.OUTPUT:
            continue
        for line in filter(WARNING.search, quote.text.splitlines()):
            has_text = re.search(r"\w", WARNING.sub("", line))
            if has_text and all(normalised(part, quote) in normalised(warning, quote) for part in line.split("...")):
                return True
    return False
