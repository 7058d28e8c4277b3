"""MkDocs hooks for scripts/site."""
import re
from pathlib import Path
from typing import Any

LIBRARY_ENTRIES = Path(__file__).resolve().parents[2] / "artifacts/reference/csharp-libraries.md"


def on_page_markdown(markdown: str, page: Any, **_: object) -> str:
    """Appends the generated entries of the C# libraries, which are not committed, to their page."""
    if page.file.src_uri != "develop/csharp-libraries.md":
        return markdown
    return markdown + "\n" + LIBRARY_ENTRIES.read_text(encoding="utf-8")


def on_page_content(html: str, **_: object) -> str:
    """GitHub needs a backslash before a pipe in a table's code span, and MkDocs would show it."""
    return re.sub(r"<td>.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
