"""The rules of scripts/lint on sources and documents find what they are for."""

import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).resolve().parents[3] / "scripts/lib/lint"))
import document_rules  # noqa: E402
import message_rules  # noqa: E402
import source_rules  # noqa: E402

HOST = "src/Roles/DemoFl.Node/Any.cs"


@pytest.mark.parametrize("line", [
    'if (job.IsLedger)',
    'job is { IsPrivate: false }',
    'values.Task is not TrainingTask',
    'task as QueryTask',
    '_job.Subject is null',
    'job is { Subject: null, Rules.Groups: 0 }',
    'job.Model == TreeRun.Subject',
    'job.TaskName != "trees"',
    'task is CoxTask',
    'job.Subject?.Name',
    'job.Subject ?? "training"',
    'welcome.Job.Subject.Length == 0',
    'job.Definition.Handler is ""',
    'job.Definition is SumsDefinition',
    'report is { Subject: null }',
])
def test_each_way_to_ask_for_a_jobs_kind_is_found_outside_the_tasks(line):
    assert list(source_rules.KIND_OF_JOB.check({HOST: line}))
    assert not list(source_rules.KIND_OF_JOB.check({"src/Roles/DemoFl.Jobs/Tasks/Any.cs": line}))


@pytest.mark.parametrize("line", [
    'step.State is TrainingState { History: { } history }',
    'rounds as TreeRun',
    'job.Parameters.Length',
    'job.Begin is { } begin',
    '(trainer as Node.TableTrainer)?.MinRows',
    'view.Plan is null ? [] : [StudyPlan.Name]',
    'declared.IsTraining',
    'declared != TrainingDeclarations.PrivateTrainer',
    'TreesFile.Read(path)',
])
def test_each_use_of_a_tasks_type_is_found(line):
    assert list(source_rules.TYPE_OF_TASK.check({HOST: line}))


@pytest.mark.parametrize("line", [
    '(order as RoundSpec)?.Training',
    'effect is { Spec: RoundSpec { Purpose: RoundPurpose.Calibration } }',
    'SubjectOrder other => other.Terms.Subject,',
    '((SubjectOrder)order).Terms',
])
def test_each_test_of_a_requests_type_is_found(line):
    assert list(source_rules.TYPE_OF_REQUEST.check({HOST: line}))


@pytest.mark.parametrize("line", [
    '_ when text.Contains(" failed", StringComparison.Ordinal) => 1,',
    'when (e.Message.Contains(settings.Folder))',
    "return complaint.TrimEnd('.').Contains(stop);",
    'if (text == "it has no examples")',
    '    "it has no examples" => 1,',
    'if (text == Reasons.Slow)',
    '    Reasons.Slow => 1,',
    'job.Waiting is not ("" or Slow)',
    'Pattern().IsMatch(e.Status.Detail)',
    'if (node.why.includes(word))',
    "if (row.text === 'not connected')",
    'if (/slow/.test(job.reason))',
    'if "has an open question" in line:',
    'if "budget" in str(e):',
    'if event["reason"].startswith(word):',
    'if any(option in message for option in FOLLOW):',
    'if re.search(pattern, str(error)):',
])
def test_each_way_to_decide_by_a_text_is_found(line):
    assert len(list(message_rules.check({"Reasons.cs": f'const string Slow = "too slow";\n{line}'}))) == 1


@pytest.mark.parametrize("text, findings", [
    ("namespace DemoFl.Node;", 0),
    ("namespace DemoFl.Node.Rounds;", 0),
    ("namespace DemoFl.Sdk;\npublic class Any;", 0),
    ("namespace DemoFl.Nodes;", 1),
    ("namespace DemoFl.Relay;", 1),
])
def test_a_namespace_is_its_projects_name(text, findings):
    assert len(list(source_rules.check_namespaces({HOST: text}))) == findings


@pytest.mark.parametrize("link, findings", [("README.md#a-heading", 0), ("#other", 1), ("absent.md", 1), ("../LICENSE", 1)])
def test_a_link_leads_to_a_heading_within_the_manual(link, findings):
    assert len(list(document_rules.check_links({"docs/README.md": f"# A heading\n[text]({link})"}))) == findings


@pytest.mark.parametrize("named, findings", [("`SumTests.Adds`", 0), ("`SumTests.Helps`", 1), ("nothing", 1)])
def test_a_promise_names_a_test(named, findings):
    documents = {document_rules.PROMISES: f"| P1 | {named} |", document_rules.MESSAGES: ""}
    sources = {"tests/SumTests.cs": "    [Fact]\n    public void Adds() { }\n    public void Helps() { }"}
    assert len(list(document_rules.check_named_tests(documents, sources))) == findings
