"""CI chooses its slow tests by the project graph, within a budget."""

import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "scripts/lib/testing"))
import choose_tests  # noqa: E402
import project_graph  # noqa: E402
import slow_tests  # noqa: E402
from slow_tests import Unit  # noqa: E402

PROJECTS = project_graph.read(ROOT)


def units(project, count, seconds):
    return [Unit(f"{project}{number} Slow", f"tests/DemoFl.Any.Tests/{project}/{number}.cs", project, seconds) for number in range(count)]


def chosen_for(all_units, *changes, turn=0):
    return choose_tests.choose(all_units, choose_tests.nearness_of(all_units, list(changes), PROJECTS), turn)


@pytest.mark.parametrize("path, project, distance", [
    ("src/Tasks/DemoFl.Analytics/Any.cs", "Analytics", 0),
    ("src/Roles/DemoFl.Institution/Any.cs", "Marketplace", 1),
    ("src/Roles/DemoFl.Mesh/Any.cs", "Marketplace", 2),
    ("src/Apps/DemoFl.Cli/Any.cs", "Packaging", 1),
    ("src/Data/DemoFl.Tables/packages.lock.json", "Packaging", 0),
    ("protos/demofl/v1/jobs.proto", "Wire", 0),
    ("src/r/inst/site.R", "JobCode", 0),
    ("src/Tasks/DemoFl.Analytics/Any.cs", "Market", None),
])
def test_a_change_reaches_the_projects_that_depend_on_it(path, project, distance):
    assert project_graph.distances_from(path, PROJECTS).get(project) == distance


def test_the_changed_project_comes_before_those_that_depend_on_it():
    own = units("Mesh", 4, seconds=choose_tests.BUDGET // 10)
    near = units("Institution", 200, seconds=10)
    far = units("Marketplace", 200, seconds=10)

    chosen = chosen_for(far + near + own, ["src/Roles/DemoFl.Mesh/Any.cs"])

    share, _ = choose_tests.rotate(far + near + own, turn=0)
    assert set(own) <= set(chosen)
    assert {unit.project for unit in set(chosen) - set(share)} == {"Mesh", "Institution"}


def test_a_change_of_everything_stays_within_the_budget_and_begins_with_the_latest():
    all_units = units("Mesh", 200, seconds=10) + units("Market", 200, seconds=10)

    chosen = chosen_for(all_units, ["src/Tasks/DemoFl.Market/Any.cs"], ["src/Roles/DemoFl.Mesh/Any.cs"])

    share, _ = choose_tests.rotate(all_units, turn=0)
    assert choose_tests.BUDGET - 10 < sum(unit.seconds for unit in chosen) <= choose_tests.BUDGET
    assert {unit.project for unit in set(chosen) - set(share)} == {"Market"}


def test_a_changed_test_runs_although_its_project_has_not_changed():
    all_units = units("Mesh", 200, seconds=10)

    assert all(unit in chosen_for(all_units, [unit.path]) for unit in all_units[:10])


@pytest.mark.parametrize("path, test", [
    ("scripts/publish", "DemoFl.Cli.Tests.Deployment.PublishTests Long"),
    ("scripts/lib/testing/choose_tests.py", "src/python/tests/test_choice_of_tests.py"),
    ("tests/DemoFl.Tasks.Tests/Trees/Stored/any.state", "DemoFl.Trees.Tests.SameTreesTests Slow"),
])
def test_a_change_outside_the_projects_gets_its_test_at_every_commit(path, test):
    all_units = slow_tests.find(ROOT, PROJECTS)

    assert all(test in {unit.name for unit in chosen_for(all_units, [path], turn=turn)} for turn in range(150))


def test_successive_commits_try_every_test_once():
    all_units = units("Mesh", 3 * choose_tests.ROTATING_SHARE, seconds=2)

    tried = [unit.name for turn in range(40, 46) for unit in chosen_for(all_units, [], turn=turn)]

    assert sorted(tried) == sorted(unit.name for unit in all_units)


def test_a_tier_belongs_to_the_class_below_it_or_around_it():
    source = "namespace A.B;\n[Slow]\npublic sealed class One\n{\n    [Long]\n    [Fact]\n}\npublic sealed class Two\n{\n    [Slow]\n}"

    assert list(slow_tests.tiers_in(source)) == [("A.B.One", "Slow"), ("A.B.One", "Long"), ("A.B.Two", "Slow")]


@pytest.mark.parametrize("path, project", [
    ("tests/DemoFl.Tasks.Tests/Analytics/Audit/AuditorTests.cs", "Analytics"),
    ("tests/DemoFl.Journeys.Tests/Cli/Deployment/ChartTests.cs", "Deployment"),
    ("tests/DemoFl.Apps.Tests/Cli/Nodes/OwnerTests.cs", "Cli"),
    ("tests/DemoFl.Journeys.Tests/Canary/CanaryTests.cs", "Cli"),
])
def test_a_tests_folder_names_its_project(path, project):
    assert slow_tests.project_of(path, PROJECTS) == project
