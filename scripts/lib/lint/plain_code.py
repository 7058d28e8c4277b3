"""A flake8 plugin that allows one assignment in a statement, and no chain of conditional expressions. flake8.ini registers it."""

from __future__ import annotations

import ast
from typing import Iterator, List, Tuple

PARALLEL_ASSIGNMENT = "DFL001 several values are assigned at once; give each its own statement"
CHAINED_ASSIGNMENT = "DFL002 one value is assigned to several targets; give each its own statement"
CHAINED_CONDITIONAL = "DFL003 a conditional expression is a part of another; use if statements, or name the inner one"


def check(tree: ast.AST) -> Iterator[Tuple[int, int, str, None]]:
    """The line, column and message of each finding. flake8 requires a fourth item, and ignores it."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Assign):
            if len(node.targets) > 1:
                yield node.lineno, node.col_offset, CHAINED_ASSIGNMENT, None
            elif _can_be_split(node):
                yield node.lineno, node.col_offset, PARALLEL_ASSIGNMENT, None
        elif isinstance(node, ast.IfExp):
            if any(isinstance(part, ast.IfExp) for part in (node.body, node.test, node.orelse)):
                yield node.lineno, node.col_offset, CHAINED_CONDITIONAL, None


def _can_be_split(assignment: ast.Assign) -> bool:
    """False for a deconstruction, and for a swap or another simultaneous update, in which a value reads an earlier target."""
    targets = _items_of(assignment.targets[0])
    values = _items_of(assignment.value)
    if len(targets) < 2 or len(values) < 2:
        return False
    return not any(_reads(value, target) for index, value in enumerate(values) for target in targets[:index])


def _items_of(node: ast.expr) -> List[ast.expr]:
    return node.elts if isinstance(node, (ast.Tuple, ast.List)) else []


def _reads(value: ast.expr, target: ast.expr) -> bool:
    if parts := _items_of(target):
        return any(_reads(value, part) for part in parts)
    return any(isinstance(node, type(target)) and ast.unparse(node) == ast.unparse(target) for node in ast.walk(value))
