"""The results of a local run or a downloaded job."""

from __future__ import annotations

import csv
import dataclasses
import functools
import html
import importlib.util
import json
from pathlib import Path, PureWindowsPath
from typing import Any, Collection, Dict, Iterable, List, Optional, Sequence

from . import safetensors
from ._command.history import TESTED, History, checkpoint_of, step_of
from ._command.program import ask
from ._command.settings import PathLike, path_of
from ._records import FIT_INTERRUPTED, concerns_only_best, is_warning, key_of, listed_in, to_json
from ._serving.held_models import TRAINED
from ._serving.hosting import Host
from ._vectors import sha256_of, uncompiled
from ._warnings import JobWarnings, Notice, deliver, sent_to
from .diagnostics import Diagnostic
from .errors import Error
from .trainer import Parameters

Table = Any
"""A pandas DataFrame, or a list with a dict per row where pandas is not installed."""

# A translucent background suits light and dark notebooks.
_WARNING = '<p style="padding: .6em 1em; border-left: 4px solid #d97706; background: #d9770626"><strong>Warning:</strong> {}</p>'


class Result:
    """A run's folder: a model and its metrics, or a query's tables. ``result[name]`` is short for ``result.tables[name]``.

    After a study plan, ``result[question]`` is a dict of that question's tables, as in ``result["adjusted"]["coefficients"]``.
    It prints as text, and a notebook displays it as HTML.
    """

    folder: Path
    """The folder, which has every file of the result."""

    report: Dict[str, Any]
    """``report.json``: the settings, the outcome, each round's parties, time and bytes, and the ``dropped`` parties."""

    json: Dict[str, Any]
    """A query's ``result.json``; otherwise empty."""

    diagnostics: List[Diagnostic]
    """Every warning and note, also the ignored ones. The folder lacks those for owners, so only the result of :func:`run` has them."""

    def __init__(self, folder: PathLike) -> None:
        self.folder = path_of(folder)
        self.report, self.json = (json.loads(self._read(name) or "{}") for name in ("report.json", "result.json"))
        self._add_logged_rows()
        if not self.report and not self.json:
            raise Error(f"{self.folder} has no report.json. Name the folder of a run, or of a downloaded job that has run.", 2)
        self._list({key_of(stored): stored for stored in [*listed_in(self.report), *listed_in(self.json)]}.values())

    @property
    def model_path(self) -> Optional[Path]:
        """The final model: safetensors, or XGBoost's JSON for trees. None for a query."""
        # The folder may have been moved, or come from another machine.
        last = PureWindowsPath(self.report.get("checkpoint") or "").name
        names = ["model.json", *([f"checkpoints/{last}", last] if last.endswith(".safetensors") else []), "model.safetensors"]
        return None if self.json else next((self.folder / name for name in names if (self.folder / name).is_file()), None)

    @functools.cached_property
    def model(self) -> Optional[Parameters]:
        """The final model's tensors; None for a query or trees."""
        path = self.model_path
        return _load(path, is_trained=True) if path and path.suffix == ".safetensors" else None

    def party_model(self, party: str) -> Parameters:
        """After a local run of PyTorch trainers: the final model with this party's own local tensors, for :func:`demofl.pytorch.load`.

        The parties of a list or of ``trainer=`` are ``node-001`` for the index 0, and so on. Raises KeyError if the folder has no trained
        tensors of that party. They may be stored with pickle, so use only a folder that you trust.
        """
        from ._torch.party_tensors import tensors_after
        model = self._tensors(best=False)
        own = tensors_after(max(self._checkpoints(), default=0), self.folder / "local", party)
        if own is None:
            raise KeyError(
                f"{self.folder} has no local tensors of {party!r}. It has those of the parties that have trained in a local run, with "
                "local= and without a local_path=")
        return {**model, **own}

    def checkpoint(self, round: int) -> Parameters:
        """The model's tensors after ``round``, as :attr:`history` counts. Raises KeyError if the run has not kept that checkpoint."""
        return _load(self.checkpoint_path(round), is_trained=round > 0)

    def checkpoint_path(self, round: int) -> Path:
        """The file of :meth:`checkpoint`. Its name has the protocol's round number, which evaluations and repeats also raise."""
        kept = self._checkpoints()
        if round not in kept:
            raise KeyError(
                f"there is no checkpoint of round {round}; this result has {', '.join(map(str, kept)) or 'none'}. "
                "A run keeps every one with options={'keep_checkpoints': 'all'}")
        return kept[round]

    def state_dict(self, best: bool = False) -> Dict[str, Any]:
        """The final or the best model as PyTorch tensors, for the plain module.

        A start file that a trainer writes has no prefixes of wrappers, and the ``_orig_mod.`` of any other one is removed here.
        :func:`demofl.pytorch.load` also loads :attr:`model` into a wrapped module.
        Frozen, local and tied tensors may be missing, which ``load_state_dict`` accepts with ``strict=False``.
        PEFT's loaders expect other names and skip these, so give them the folder of :meth:`save_adapter`.
        """
        arrays = self._tensors(best)
        return {uncompiled(name): importlib.import_module("torch").tensor(array) for name, array in arrays.items()}

    def save_adapter(self, model: Any, folder: PathLike, *, best: bool = False) -> None:
        """Loads the final or the best tensors into a PEFT model like the parties', and saves it for ``PeftModel.from_pretrained``.

        Raises ValueError if the result has trained tensors of the base model, which an adapter cannot hold.
        """
        from ._torch.peft import save_adapter
        save_adapter(model, self._tensors(best), str(path_of(folder)))

    @functools.cached_property
    def best(self) -> Optional[Parameters]:
        """The tensors of the best model by the job's ``best-by``; None if no model was evaluated.

        It warns if the choice rests on figures that different parties have measured, and :attr:`diagnostics` has that note from then on.
        """
        path = self.folder / "best.safetensors"
        if not path.is_file():
            return None
        self.diagnostics += [found for found in self._doubts_of_best if found not in self.diagnostics]
        for found in self._doubts_of_best:
            if not found.ignored:
                deliver(Notice(dataclasses.replace(found, severity="warning"), may_raise=False))
        return _load(path, is_trained=bool(self.report.get("bestRound")))

    @property
    def history(self) -> Table:
        """One row per ``round``, for the model after that many training or boosting rounds.

        The columns ``train_*`` and ``val_*`` are the parties' loss, accuracy and named metrics in training and on their validation data.
        ``loss`` and ``accuracy`` are those of the server's test set, or for trees of the held-out rows.
        The metrics of a function given as ``evaluate=`` have its own names.
        """
        history = History()
        kinds = {"rounds": "round", "evaluations": "evaluated"}
        events = [{**row, "event": kind} for key, kind in kinds.items() for row in self.report.get(key) or []]
        for event in [*sorted(events, key=lambda event: event["round"]), *self._tested()]:
            history.add(event)
        names = list(dict.fromkeys(name for metrics in history.steps.values() for name in metrics))
        return _table(["round", *names], ([step, *map(metrics.get, names)] for step, metrics in sorted(history.steps.items())))

    @property
    def party_history(self) -> Table:
        """After a simulation, each party's own figures: one row per ``round`` and ``party``, with the columns of :attr:`history`.

        It has no rows after a run, in which secure aggregation hides them, nor for trees or with an ``epsilon``.
        """
        rows: Dict[Any, Dict[str, Any]] = {}
        for row in map(json.loads, self._read("parties.jsonl").splitlines()):
            rows.setdefault((row["round"], row["party"]), {}).update(row)
        names = list(dict.fromkeys(["round", "party", *(name for row in rows.values() for name in row)]))
        return _table(names, ([*map(rows[key].get, names)] for key in sorted(rows)))

    @property
    def sampled(self) -> Dict[int, List[str]]:
        """The names of the parties whose updates each training round averaged, by the rounds of :attr:`history`.

        It is empty without a ``fraction`` or a ``dropout``. The parties of ``trainer=`` are ``node-001`` for the index 0, and so on.
        """
        training = [row for row in self.report.get("rounds") or [] if not row.get("stage") and not row.get("subject")]
        return {step_of(row): row["sampled"] for row in training if "sampled" in row}

    @property
    def tables(self) -> Dict[str, Table]:
        """A query's tables by name, with suppressed cells as missing values. After training with a schema: the final ``evaluation``."""
        tables = {table["name"]: _table(table["columns"], table["rows"]) for table in self.json.get("tables", [])}
        for row in self.report.get("rounds") or []:
            if row.get("subject") == "evaluation" and "plot" in row:
                tables["evaluation"] = _table(["metric", "value"], ([bar["label"], bar["value"]] for bar in row["plot"]["bars"]))
        return tables

    @property
    def questions(self) -> Dict[str, Dict[str, Table]]:
        """A study plan's answered questions by name, each with its tables by name. :attr:`warnings` says why any other one failed."""
        return {
            name: {table["name"]: _table(table["columns"], table["rows"]) for table in answer["tables"]}
            for name, answer in self.json.get("questions", {}).items() if not answer["failure"]}

    @property
    def warnings(self) -> List[str]:
        """The texts of :attr:`diagnostics`, without notes and ignored warnings. Each was also issued as a Python warning."""
        return [diagnostic.text for diagnostic in self.diagnostics if is_warning(diagnostic)]

    @property
    def notes(self) -> List[str]:
        """A query's notes on its method and on suppressed values."""
        return self.json.get("notes", [])

    @property
    def figure(self) -> Optional[str]:
        """A study's forest plot, survival curves or validation plots, as the text of an SVG file; None if the result has no figure."""
        return self._read("result-figure.svg") or None

    @property
    def site_figure(self) -> Optional[str]:
        """The forest plot of single sites from a job with ``by_site``, as the text of an SVG file; None if there is none."""
        return self._read("result-by-site-figure.svg") or None

    @property
    def latex(self) -> Dict[str, str]:
        """The tables that a query prints, by name, as LaTeX with booktabs rules, a caption, warnings and notes."""
        return {path.stem[len("result-"):]: self._read(path.name) for path in sorted(self.folder.glob("result-*.tex"))}

    def fitted(self, question: Optional[str] = None) -> Path:
        """The file of the model or fitted formula, such as a plan's ``question``. The task ``validate`` takes it as ``fitted``."""
        formula = self.folder / (f"result-{question}-model.json" if question else "result-model.json")
        if formula.is_file():
            path = formula
        elif question:
            path = None
        else:
            path = self.model_path
        if path is None:
            names = ", ".join(sorted(file.name.split("-")[1] for file in self.folder.glob("result-*-model.json")))
            advice = f"Name one of the questions {names}." if names else "Only training, trees and a regression or Cox formula produce one."
            raise Error(f"{self.folder} has no model{f' {question!r}' if question else ''}. {advice}", 2)
        return path

    def predict(
        self, table: Any, question: Optional[str] = None, *, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = (),
    ) -> Table:
        """Predicts the rows of a DataFrame or a file with a built-in model, trees, or a fitted formula such as a plan's ``question``.

        An unknown category or a code such as -999 is refused. Any other number beyond the schema's bounds is used, with a warning.
        A Cox model predicts no risk, but the hazard relative to a row of zeros and reference categories.
        """
        issued = JobWarnings(fail_on_warning, ignore_warnings)
        model = self.fitted(question)
        with Host(warnings=issued) as host, sent_to(host.receive):
            out = host.folder / "predictions.csv"
            ask("model", "predict", str(model), f"--data={host.table(table)}", "--all", f"--out={out}")
            with out.open(encoding="utf-8-sig", newline="") as file:
                columns, *rows = csv.reader(file)
        predictions = _table(columns, ([_prediction(*cell) for cell in zip(columns, row)] for row in rows))
        issued.check(predictions, "The rows are predicted")
        return predictions

    def _add_logged_rows(self) -> None:
        """A run that was killed has its last rows only in the report's log."""
        for line in self._read("report.json.log").splitlines():
            try:
                addition = json.loads(line)
            except ValueError:  # the crash has torn this line
                continue
            for kind in ("rounds", "evaluations"):
                for row in addition[kind]:
                    rows = self.report.setdefault(kind, [])
                    if not rows or rows[-1]["round"] < row["round"]:
                        rows.append(row)

    def _checkpoints(self) -> Dict[int, Path]:
        """An evaluation round saves its model again, and that file may be the one that is left."""
        rows = sorted([*(self.report.get("rounds") or []), *(self.report.get("evaluations") or [])], key=lambda row: row["round"])
        return {step_of(row): self.folder / checkpoint_of(row) for row in rows if (self.folder / checkpoint_of(row)).is_file()}

    def _tensors(self, best: bool) -> Parameters:
        arrays = self.best if best else self.model
        if arrays is None:
            raise Error(f"{self.folder} has no {'best' if best else 'trained'} model of tensors.", 2)
        return arrays

    def _tested(self) -> List[Dict[str, Any]]:
        return [json.loads(line) for line in self._read(TESTED).splitlines()]

    def _take(self, issued: JobWarnings, is_local: bool = False) -> None:
        """Merges the job's diagnostics with the stored ones. A stored text is the later one, but a local run's names the user's files."""
        listed = [*self.diagnostics, *self._doubts_of_best]
        merged = {key_of(stored): stored for stored in listed}
        if not any(stored.code == FIT_INTERRUPTED for stored in self.diagnostics):
            issued.withdraw(FIT_INTERRUPTED)
        self._store([found for found in issued.found_here("analyst") if key_of(found) not in merged])
        for stored in listed:
            issued.add(Notice(stored, is_from_program=True))
        for found in issued.diagnostics:
            worded = found if is_local else merged.get(key_of(found), found)
            merged[key_of(found)] = dataclasses.replace(worded, ignored=found.ignored)
        self._list(merged.values())

    def _list(self, diagnostics: Collection[Diagnostic]) -> None:
        self.diagnostics = [found for found in diagnostics if not concerns_only_best(found)]
        self._doubts_of_best = list(filter(concerns_only_best, diagnostics))

    def _store(self, added: List[Diagnostic]) -> None:
        if not added:
            return
        diagnostics = [*listed_in(self.report), *added]
        self.report["diagnostics"] = list(map(to_json, diagnostics))
        self.report["warnings"] = [diagnostic.text for diagnostic in diagnostics if diagnostic.severity != "note"]
        self.report.pop("checksum", None)  # the program refuses an edited file that has one
        temporary = self.folder / "report.json.tmp"
        temporary.write_text(json.dumps(self.report, indent=2) + "\n", encoding="utf-8")
        temporary.replace(self.folder / "report.json")

    def __getitem__(self, name: str) -> Table:
        if failure := self.json.get("questions", {}).get(name, {}).get("failure"):
            raise KeyError(f"the question {name!r} failed: {failure}")
        tables = {**self.tables, **self.questions}
        if name not in tables:
            raise KeyError(f"there is no table {name!r}; this result has {', '.join(self.questions or tables) or 'none'}")
        return tables[name]

    def __repr__(self) -> str:
        return self._read("result.txt").rstrip() or f"{self.report.get('reason')}. Model: {self.model_path or 'none'}"

    def _repr_html_(self) -> str:
        page = self._read("result.html")
        # A query's page has that query's warnings, but not those of its run.
        on_page = set(map(key_of, listed_in(self.json))) if page else set()
        shown = [found for found in self.diagnostics if is_warning(found) and key_of(found) not in on_page]
        boxes = "".join(_WARNING.format(html.escape(f"{found.text} [{found.code}]")) for found in shown)
        if page:
            # The frame keeps the page's styles to itself, and runs no script of a remote server's.
            return (
                f'{boxes}<iframe sandbox="allow-same-origin allow-downloads" srcdoc="{html.escape(page)}" title="Result" '
                'style="width: 100%; height: 36em; border: 0" '
                """onload="const h = this.contentDocument.documentElement.offsetHeight; if (h) this.style.height = h + 2 + 'px'">"""
                "</iframe>")
        history = self.history
        table = history.to_html(index=False, max_rows=12, na_rep="") if len(history) and hasattr(history, "to_html") else ""
        return f"{boxes}<p>{html.escape(repr(self))}</p>{table}"

    def _read(self, name: str) -> str:
        path = self.folder / name
        return path.read_text(encoding="utf-8") if path.is_file() else ""


def _load(path: Path, is_trained: bool) -> Parameters:
    arrays = safetensors.load(str(path))
    if is_trained:
        TRAINED.add(sha256_of(arrays))
    return arrays


def _table(columns: Sequence[str], rows: Iterable[Sequence[Any]]) -> Table:
    if importlib.util.find_spec("pandas") is None:
        return [dict(zip(columns, row)) for row in rows]
    return importlib.import_module("pandas").DataFrame(list(rows), columns=list(columns))


def _prediction(column: str, text: str) -> Any:
    """Identifiers and class names stay text, even if they look like numbers."""
    numbers = ("index", "label", "predicted", "row", "linear predictor", "std. error")
    if not text or not (column in numbers or column.startswith("probability")):
        return text or None
    try:
        return json.loads(text)
    except ValueError:
        return text
