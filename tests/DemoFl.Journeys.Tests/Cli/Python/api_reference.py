"""Prints the Python API reference as Markdown. Parses the sources, so PyTorch and scikit-learn need not be installed."""

import ast
import inspect
import re
import sys
from pathlib import Path
from typing import Iterator, List, Optional, Union

Definition = Union[ast.ClassDef, ast.FunctionDef]
PACKAGE = Path(sys.argv[1]) / "demofl"
WIDTH = 110


def parse(module: str) -> ast.Module:
    return ast.parse((PACKAGE / f"{module.replace('.', '/')}.py").read_text(encoding="utf-8"))


def markdown(docstring: Optional[str]) -> str:
    """Converts reStructuredText's roles, literals and definition lists."""
    text = re.sub(r":\w+:`~?", "`", docstring or "").replace("``", "`")
    text = re.sub(r"(?m)::$", ":", text)
    return re.sub(r"(?m)^(\w+(?:, \w+)*)\n((?: {4}.*\n?)+)", lambda m: f"- `{m[1]}`: {' '.join(m[2].split())}\n", text).strip()


def public(body: List[ast.stmt]) -> List[Definition]:
    return [node for node in body if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and not node.name.startswith("_")]


def exports(module: str) -> Iterator[Definition]:
    """A module's own definitions, then its re-exports: every import of the package itself, and ``import x as x`` elsewhere."""
    body = parse(module).body
    yield from public(body)
    for node in body:
        if isinstance(node, ast.ImportFrom) and node.level and node.module:
            names = [alias.name for alias in node.names if module == "__init__" or alias.asname == alias.name]
            if names:
                yield from (found for found in public(parse(node.module).body) if found.name in names)


def signature(name: str, function: ast.FunctionDef) -> str:
    arguments = re.sub(r"^(self|cls)\b(, )?", "", ast.unparse(function.args)).replace("=", " = ")
    result = f" -> {ast.unparse(function.returns)}" if function.returns and function.name != "__init__" else ""
    if len(name + arguments + result) > WIDTH:
        arguments = "\n" + "".join(f"    {argument},\n" for argument in re.split(r", (?=\*|\w+:)", arguments))
    is_property = any(ast.unparse(decorator).endswith("property") for decorator in function.decorator_list)
    return f"```python\n{name}{'' if is_property else f'({arguments})'}{result}\n```"


def attributes(body: List[ast.stmt]) -> str:
    """Lists fields, constants and type aliases, each with the string that follows it."""
    lines = []
    for node, following in zip(body, [*body[1:], None]):
        if isinstance(node, (ast.Assign, ast.AnnAssign)) and not ast.unparse(node).startswith("_"):
            value = following.value if isinstance(following, ast.Expr) else None
            text = " ".join(markdown(inspect.cleandoc(str(value.value))).split()) if isinstance(value, ast.Constant) else ""
            # Python 3.9 and 3.10 print a space after a bare lambda, and brackets around several targets.
            code = re.sub(r"^\((.*?)\) =", r"\1 =", ast.unparse(node).replace("lambda :", "lambda:"))
            lines.append(f"- `{code}`" + (f": {text}" if text else ""))
    return "\n".join(lines)


def describe(node: Definition, owner: str = "") -> Iterator[str]:
    yield f"#### {owner}.{node.name}" if owner else f"### {node.name}"
    if isinstance(node, ast.FunctionDef):
        yield from (signature(node.name, node), markdown(ast.get_docstring(node)))
        return
    if node.bases:
        yield "Derives from " + ", ".join(f"`{ast.unparse(base)}`" for base in node.bases) + "."
    # A class that comes "from" a function is not constructed by users.
    for member in node.body:
        if isinstance(member, ast.FunctionDef) and member.name == "__init__" and ", from :" not in (ast.get_docstring(node) or ""):
            yield from (signature(node.name, member), markdown(ast.get_docstring(member)))
    yield from (markdown(ast.get_docstring(node)), attributes(node.body))
    for method in public(node.body):
        yield from describe(method, node.name)


def page() -> Iterator[str]:
    package = parse("__init__")
    merged = [node.module for node in package.body if isinstance(node, ast.ImportFrom) and node.module]
    modules = sorted(path.stem for path in PACKAGE.glob("[a-z]*.py") if path.stem not in merged)
    yield "# Python API"
    yield "For examples, see [From Python](../guides/python.md) and [your own model](../guides/own-model.md)."
    yield "Modules: [demofl](#demofl), " + ", ".join(f"[demofl.{module}](#demofl{module})" for module in modules) + "."
    for module in ["__init__", *modules]:
        yield "## demofl" if module == "__init__" else f"## demofl.{module}"
        yield markdown(ast.get_docstring(parse(module)))
        for source in merged if module == "__init__" else [module]:
            if names := attributes(parse(source).body):
                yield f"Constants and type aliases of `demofl.{source}`:\n\n{names}"
        for definition in exports(module):
            yield from describe(definition)


sys.stdout.buffer.write("\n\n".join(filter(None, page())).encode() + b"\n")
