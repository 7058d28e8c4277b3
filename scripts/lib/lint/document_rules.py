"""Checks that the links, paths, types and tests that the documents name exist, and that the manual is a complete site."""

from __future__ import annotations

import posixpath
import re
import sys
from typing import Iterator

import checkout
from checkout import ROOT, Texts

LINK = re.compile(r'(?:\]\(| (?:href|src)=")((?!\w+:)[^)"\s]+)[)"]')
PATH = re.compile(r"(?<![\w/.-])(?:deploy|scripts|protos|docs|tools|tests/DemoFl|src/[A-Z]\w+)[/.][\w/.-]*\w")
EARLIER_RELEASE = re.compile(
    r"\breleases?[\s-]+[1-3]\b|\b(earlier|older|previous)\s+(release|node|server|peer)|\bversion\s+0\.[1-3]\b", re.IGNORECASE
)
MAY_NAME_RELEASES = re.compile(
    r"/(upgrading|benchmark-tables|cli|csharp-api|diagnostics|job-keys|metrics|policy-keys|python-api|who-learns-what)\.md"
)
PAGES_OF_TYPES = ("docs/develop/architecture.md", "docs/develop/invariants.md")
PROMISES = "docs/develop/design.md"
MESSAGES = "tests/DemoFl.Apps.Tests/Cli/Errors/messages.md"
NAMED_TEST = re.compile(r"`(\w+Tests\.\w+)`")


def without_code(text: str) -> str:
    return re.sub(r"(?ms)^```.*?^```", "", text)


def anchors_of(text: str) -> set[str]:
    """GitHub's anchors for the headings."""
    headings = re.findall(r"(?m)^#+ (.+)$", without_code(text))
    return {re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-") for heading in headings}


def target_of(document: str, link: str) -> str:
    path = link.partition("#")[0]
    return posixpath.normpath(posixpath.join(posixpath.dirname(document), path)) if path else document


def check_links(documents: Texts) -> Iterator[str]:
    for document, text in documents.items():
        for link in LINK.findall(without_code(text)):
            target = target_of(document, link)
            anchor = link.partition("#")[2]
            if not (ROOT / target).exists():
                yield f"{document}: {link} does not exist."
            elif anchor and anchor not in anchors_of(documents.get(target, "")):
                yield f"{document}: {link} names no heading."
            elif document.startswith("docs/") and not target.startswith("docs"):
                yield f"{document}: {link} leaves docs, so the site would lack it."


def check_paths(documents: Texts) -> Iterator[str]:
    for document, text in documents.items():
        for path in PATH.findall(text):
            if not (ROOT / path).exists():
                yield f"{document}: {path} does not exist."


def check_manual(documents: Texts, navigation: str) -> Iterator[str]:
    """MkDocs reports a page that its navigation omits, but does not fail for it."""
    index = "docs/README.md"
    in_index = {index, *(target_of(index, link) for link in LINK.findall(documents[index]))}
    in_navigation = {f"docs/{page}" for page in re.findall(r"[\w/-]+\.md", navigation)}
    for page in documents:
        if page.startswith("docs/") and page not in in_index & in_navigation:
            yield f"{page}: list this page in {index} and in mkdocs.yml."


def check_releases(documents: Texts) -> Iterator[str]:
    for page, text in documents.items():
        is_manual = page.startswith("docs/") or page == "README.md"
        mention = EARLIER_RELEASE.search(text)
        if is_manual and mention and not MAY_NAME_RELEASES.search(page):
            yield f"{page}: '{mention[0]}' belongs in the changelog or on the page about upgrading."


def check_types(documents: Texts, sources: Texts) -> Iterator[str]:
    known: set[str] = set()
    for path, text in sources.items():
        known.update(re.split(r"[/.]", path), re.findall(r"\b(?:class|record|struct|interface|enum) ([A-Z]\w+)", text))
    for page in PAGES_OF_TYPES:
        for name in re.findall(r"`([A-Z]\w+)`", documents[page]):
            if name not in known:
                yield f"{page}: there is no type or folder {name}."


def check_named_tests(documents: Texts, sources: Texts) -> Iterator[str]:
    """Each promise of the design and each error message names tests."""
    tests: set[str] = set()
    for path, text in sources.items():
        test_class = posixpath.basename(path).split(".")[0]
        methods = re.findall(r"(?s)\[\w*(?:Fact|Theory)\b.*?\n +(?:public|internal) [\w<> ]+ (\w+)\(", text)
        tests.update(f"{test_class}.{method}" for method in methods)
    for page, row_pattern in ((PROMISES, r"(?m)^\| [PCL]\d+ \|.*"), (MESSAGES, r"(?m)^\| `.*")):
        for row in re.findall(row_pattern, documents[page]):
            named = NAMED_TEST.findall(row)
            if not named:
                yield f"{page}: this row names no test: {row}"
            for name in named:
                if name not in tests:
                    yield f"{page}: there is no test {name}."


def check_checkout() -> Iterator[str]:
    documents = checkout.read("*.md", ":!examples")
    sources = checkout.read("src/*.cs", "tests/*.cs")
    yield from check_links(documents)
    yield from check_paths(documents)
    yield from check_manual(documents, (ROOT / "mkdocs.yml").read_text())
    yield from check_releases(documents)
    yield from check_types(documents, sources)
    yield from check_named_tests(documents, sources)


if __name__ == "__main__":
    sys.exit(checkout.report(check_checkout()))
