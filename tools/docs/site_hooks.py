"""MkDocs hooks for scripts/docs site."""
import re


def on_page_content(html: str, **_: object) -> str:
    """GitHub needs a backslash before a pipe in a table's code span, and MkDocs would show it."""
    return re.sub(r"<td>.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
