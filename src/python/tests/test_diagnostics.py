"""Codes, and a diagnostic's way from a trainer or from a stand-in for the program to its reader."""

import ast
import dataclasses
import json
import pickle
import shlex
import sys
import warnings
from pathlib import Path

import pytest
from own_loop import script
from test_warnings import MODEL, fixed_rate, warnings_of

import demofl
from demofl import __main__
from demofl._codes import CODES
from demofl._command.program import ask
from demofl._records import FIT_INTERRUPTED, diagnostic_of, listed_in, to_json
from demofl._serving.summary import warn_of_unlisted
from demofl._warnings import JobWarnings, Notice, sent_to, warn
from demofl.arrays import FunctionTrainer

URL = "http://127.0.0.1:1"  # only the stand-in sees it
AMBIGUOUS = diagnostic_of("job-path-ambiguous", "start", "Two files fit.")
OWNERS = diagnostic_of("totals-skipped", "north.csv", "A row is skipped.")
NOTE = demofl.Diagnostic("of-a-later-release", "note", "analyst", "", "All is well.")
PROGRAM = """
import json, sys
assert "--diagnostics=json" in sys.argv
for found in json.load(open("said.json")).get(sys.argv[2 if sys.argv[1] == "job" else 1], []):
    print(json.dumps({"event": "diagnostic", **found}), file=sys.stderr)
    if "--with-text" in sys.argv:
        print(json.dumps({"event": "clipped", "text": found["text"], "diagnostic": found}))
print(json.dumps({"event": "started", "number": 1, "settings": {}, "folder": ".", "nodes": [], "state": "JOB_STATE_FAILED"}))
sys.exit("--fails" in sys.argv)
"""


@pytest.fixture
def program(tmp_path, monkeypatch):
    """Sets the diagnostics of each command, and those of the report in the working directory."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DEMOFL", shlex.join([sys.executable, "-IS", "-c", PROGRAM]))

    def says(stored=(), **commands):
        Path("said.json").write_text(json.dumps(commands, default=to_json))
        Path("report.json").write_text(json.dumps({"diagnostics": stored}, default=to_json))

    says()
    return says


def calls():
    for path in Path(demofl.__file__).parent.rglob("*.py"):
        if path.name != "_warnings.py":
            nodes = ast.walk(ast.parse(path.read_text(encoding="utf-8")))
            yield from ((ast.unparse(call.func), call) for call in nodes if isinstance(call, ast.Call))


def issued_in(caught):
    return [warning.message.diagnostic for warning in caught if warning.category is demofl.RunWarning]


def test_a_program_that_states_no_protocol_version_must_be_upgraded(monkeypatch):
    monkeypatch.setenv("DEMOFL", shlex.join([sys.executable, "-IS", "-c", "import sys; sys.exit(f'Unknown option {sys.argv[-1]}.')"]))

    with pytest.raises(demofl.Error, match="states none. Upgrade the program"):
        ask("status")


def test_every_code_of_the_package_is_declared():
    origins = {"warn", "warn_without_raising", "warn_if_set", "warn_if_repeated", "diagnostic_of"}
    used = {ast.literal_eval(call.args[0]) for name, call in calls() if name in origins}

    assert "weights-unchanged" in used and {*used, FIT_INTERRUPTED} - set(CODES) == set()


def test_no_module_warns_without_a_code():
    assert [name for name, _ in calls() if name.endswith((".warn", ".warning", ".warn_explicit"))] == []


@pytest.mark.parametrize("call", [
    lambda **given: demofl.run(3, **given), lambda **given: demofl.join(URL, "a.csv", name="a", **given),
    lambda **given: demofl.connect(URL, **given), lambda **given: demofl.Service(None).run(**given),
    lambda **given: demofl.RemoteJob(None, 1).wait(**given), lambda **given: demofl.describe("a.csv", **given),
    lambda **given: demofl.serve(None, "nowhere", **given), lambda **given: demofl.client.rounds({}, **given)])
def test_a_misspelt_code_is_an_error_before_any_work(program, call):
    with pytest.raises(demofl.Error, match="Did you mean 'seed-repeats'") as raised:
        call(ignore_warnings=["seed_repeat"])

    assert raised.value.exit_code == 2 and not Path("runs").exists()


def test_the_module_refuses_a_misspelt_code_before_it_loads_the_trainer(monkeypatch, capsys):
    monkeypatch.setattr(sys, "argv", ["demofl", "absent.py", "--listen=nowhere", "--ignore-warning=uncoded,seed_repeat"])

    with pytest.raises(SystemExit, match="2"):
        __main__.main()

    assert "Did you mean 'seed-repeats'" in capsys.readouterr().err


@pytest.mark.parametrize("progress", [False, True])
def test_a_runs_diagnostics_arrive_once_and_an_owners_is_not_stored(program, progress, recwarn, capsys):
    stored = dataclasses.replace(AMBIGUOUS, text="Reworded.")
    other = dataclasses.replace(AMBIGUOUS, subject="schema")
    program([stored, other], run=[AMBIGUOUS, NOTE, OWNERS])

    result = demofl.run(3, folder=".", progress=progress)

    assert issued_in(recwarn) == [AMBIGUOUS, OWNERS, other] and (recwarn[0].filename, recwarn[0].message.code) == (__file__, AMBIGUOUS.code)
    assert result.diagnostics == [AMBIGUOUS, other, NOTE, OWNERS] and result.warnings == [AMBIGUOUS.text, other.text, OWNERS.text]
    assert capsys.readouterr() == ("", "Note: All is well. [of-a-later-release]\n" if progress else "")
    assert demofl.Result(".").diagnostics == [stored, other]


def test_ignored_warnings_and_notes_are_recorded_and_fail_nothing(program, recwarn):
    program([AMBIGUOUS], run=[AMBIGUOUS, NOTE])

    result = demofl.run(3, folder=".", fail_on_warning=True, ignore_warnings=AMBIGUOUS.code)

    assert result.diagnostics == [dataclasses.replace(AMBIGUOUS, ignored=True), NOTE] and result.warnings == issued_in(recwarn) == []


@pytest.mark.parametrize("call, kind", [
    (lambda: demofl.run(3, folder=".", fail_on_warning=True), demofl.Result),
    (lambda: demofl.connect(URL).submit(fail_on_warning=True), demofl.RemoteJob),
    (lambda: demofl.connect(URL).run(fail_on_warning=True), demofl.Result),
    (lambda: demofl.join(URL, "a.csv", name="a", fail_on_warning=True), demofl.Node)])
def test_failing_keeps_the_result(program, call, kind, recwarn):
    program(run=[AMBIGUOUS], submit=[AMBIGUOUS], logs=[AMBIGUOUS], node=[AMBIGUOUS])

    with pytest.raises(demofl.FailedOnWarning, match=r"Warning: Two files fit. \[job-path-ambiguous\]") as raised:
        call()

    assert raised.value.exit_code == 6 and isinstance(raised.value.result, kind)
    assert raised.value.diagnostics == raised.value.result.diagnostics == issued_in(recwarn) == [AMBIGUOUS]


def test_the_error_survives_a_process_pool():
    copy = pickle.loads(pickle.dumps(demofl.FailedOnWarning("warned", 7, [AMBIGUOUS])))

    assert (copy.exit_code, copy.result, copy.diagnostics) == (6, 7, [AMBIGUOUS])


def test_no_filter_makes_an_owners_warning_stop_the_node(program, recwarn):
    program(node=[OWNERS, OWNERS])  # as in two jobs
    warnings.simplefilter("error", demofl.RunWarning)

    assert demofl.join(URL, "a.csv", name="a").diagnostics == [OWNERS] and issued_in(recwarn) == [OWNERS, OWNERS]


@pytest.mark.parametrize("command, count", [("resume", 1), ("logs", 0)])
def test_an_interruption_no_longer_holds_once_the_job_has_succeeded(program, command, count, recwarn):
    program(**{command: [diagnostic_of(FIT_INTERRUPTED, "", "Interrupted.")]})
    job = demofl.connect(URL).job(1)
    job.resume()

    assert job.wait(fail_on_warning=True).diagnostics == [] and len(issued_in(recwarn)) == count


def test_an_earlier_releases_interruption_gets_its_code():
    text = "the fit was interrupted, so its last model may be a poor trial step of L-BFGS. Resume it."

    assert listed_in({"warnings": [text]}) == [diagnostic_of(FIT_INTERRUPTED, "", text)]


def test_looking_at_a_job_or_the_nodes_issues_nothing(program, recwarn):
    program(show=[AMBIGUOUS], status=[AMBIGUOUS])
    service = demofl.connect(URL)

    assert service.job(1).state == "failed" and len(service.nodes()["name"]) == 0 and issued_in(recwarn) == []


def test_no_filter_loses_a_queued_job(program, recwarn):
    program(submit=[AMBIGUOUS], retry=[AMBIGUOUS])
    warnings.simplefilter("error", demofl.RunWarning)

    assert demofl.connect(URL).submit().retry().number == 1 and issued_in(recwarn) == [AMBIGUOUS] * 2


def test_a_filter_ends_a_run_for_a_table_but_not_for_a_partys_round(program, recwarn):
    failures = [diagnostic_of(code, "ada", "Failed.") for code in ("answer-failed", "update-not-finite")]
    program(run=[*failures, OWNERS])
    warnings.simplefilter("error", demofl.RunWarning)

    with pytest.raises(demofl.RunWarning, match=OWNERS.text):
        demofl.run(3, folder=".")

    assert issued_in(recwarn) == failures


def test_a_failed_run_names_the_owners_latest_cause_even_if_it_is_ignored(program):
    program(run=[diagnostic_of("answer-failed", name, f"{name}: no file") for name in ("ada", "bob")])

    with pytest.raises(demofl.Error, match=r"exit code 1\.\nbob: no file$"):
        demofl.run(3, folder=".", options={"fails": True}, ignore_warnings="answer-failed")


@pytest.mark.parametrize("ignored", [[], ["metrics-unlisted"]])
def test_the_nodes_own_finding_of_unlisted_metrics_is_a_repeat(ignored, recwarn):
    issued = JobWarnings()
    with sent_to(lambda notice: issued.add(notice.ignoring(ignored))):
        warn_of_unlisted(["f1"])

    issued.add(Notice(diagnostic_of("metrics-unlisted", "", "They stay on this node."), is_from_program=True))

    assert [found.ignored for found in issued.diagnostics] == [bool(ignored)]


def test_earlier_results_are_uncoded_and_gain_only_the_analysts_warnings(tmp_path, recwarn):
    (tmp_path / "report.json").write_text(json.dumps({"warnings": ["Of the run."]}))
    (tmp_path / "result.json").write_text(json.dumps({"warnings": ["Of the query."]}))
    issued = JobWarnings(ignore_warnings=["argument-local-only"])
    with sent_to(issued.add):
        warn("argument-local-only", "partition", "Of the call.")
        warn("seed-repeats", "", "Of a trainer.")

    demofl.Result(tmp_path)._take(issued)

    stored = demofl.Result(tmp_path)
    assert stored.diagnostics[0] == demofl.Diagnostic("uncoded", "warning", "analyst", "Of the run", "Of the run.")
    assert stored.warnings == ["Of the run.", "Of the call.", "Of the query."]


@pytest.mark.parametrize("ignored, sent", [((), [("trainer-ignores-key", "lr")]), (["trainer-ignores-key"], [])])
def test_a_served_trainer_tells_its_node_unless_the_code_is_ignored(serve, ignored, sent):
    caller = serve(FunctionTrainer(fixed_rate), ignore_warnings=ignored)

    assert len(warnings_of(caller)) == len(sent)
    assert [(found.code, found.subject) for found in caller.train(MODEL, round=4)[1].diagnostics] == sent
    assert not caller.describe({}).diagnostics  # another job


def test_a_description_has_the_trainers_warnings(serve, recwarn):
    trainer = FunctionTrainer(fixed_rate)
    trainer.describe = lambda job: warn("flower-buffers-unnamed", "", "No names.")

    assert [found.code for found in serve(trainer).describe({}).diagnostics] == ["flower-buffers-unnamed"]


def test_a_warning_that_returns_from_the_node_is_no_second_one(recwarn):
    issued = JobWarnings()
    issued.add(Notice(diagnostic_of("flower-metric-omitted", "long\n" * 99, "Omitted.")))

    (sent,) = issued.for_node()
    issued.add(Notice(sent, is_from_program=True), even_if_repeat=True)

    assert sent.subject == ("long " * 99)[:256] and len(issued.diagnostics) == len(issued_in(recwarn)) == 1


def test_a_script_ignores_a_code_that_its_parent_finds(serve, tmp_path):
    loop = "model = {'w': np.ones(3), 'norm.running_mean': np.zeros(2)}\n"
    loop += "for round in rounds(model, ignore_warnings=['weights-unchanged']): round.report(1)"
    with script(tmp_path, loop) as party:
        (text,) = warnings_of(serve(party))

    assert "The job sets lr" in text


def test_one_party_cannot_ignore_the_warning_of_another(recwarn):
    issued = JobWarnings()

    for codes in ([OWNERS.code], [], [OWNERS.code]):
        issued.add(Notice(OWNERS).ignoring(codes))

    assert issued.diagnostics == issued_in(recwarn) == [OWNERS]
