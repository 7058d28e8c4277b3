"""The example methods on data that is unlike their own. Their functions are called directly; scripts/methods runs whole federations."""

import contextlib
import functools
import runpy
import shutil
import subprocess
import types
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

METHODS = Path(__file__).resolve().parents[3] / "examples" / "methods"
VARIANTS = pd.DataFrame({"id": ["rs1"], "effect": "A", "other": "G"})
needs_r = pytest.mark.skipif(shutil.which("Rscript") is None, reason="R is not installed.")


def run_r(script, folder):
    """Runs a script in which the marks do nothing."""
    (folder / "test.R").write_text(f"summed <- released <- function(fun, max_rows) fun\n{script}")
    return subprocess.run(["Rscript", "--vanilla", "test.R"], cwd=folder, capture_output=True, text=True)


def newton_at(folder, ages, first_allele="A", persons=4, header="FID IID", person="f p{}", variant="rs1"):
    """Every person has two copies of G, which is the second allele."""
    (folder / "data.fam").write_text("".join(f"f p{row} 0 0 1 {1 + row % 2}\n" for row in range(persons)))
    (folder / "data.cov").write_text(f"{header} age\n" + "".join(f"{person.format(row)} {age}\n" for row, age in enumerate(ages)))
    (folder / "data.bim").write_text(f"1 {variant} 0 1 {first_allele} G\n")
    (folder / "data.bed").write_bytes(b"\x6c\x1b\x01" + b"\xff" * ((persons + 3) // 4))
    return functools.partial(runpy.run_path(str(METHODS / "genome-scan/sites/sites.py"))["newton"], str(folder))


def scan(folder, ages, **files):
    return newton_at(folder, ages, **files)(VARIANTS, ["age"], np.zeros((1, 3)))["persons"].item()


@pytest.mark.parametrize("method", sorted(path.parent for path in METHODS.glob("*/run")), ids=lambda method: method.name)
def test_an_owner_has_to_read_at_most_forty_lines(method):
    [code] = [*method.glob("sites/sites.*"), *method.glob("Functions.cs")]
    assert len(code.read_text().splitlines()) <= 40


@pytest.mark.parametrize("header, person", [("#FID\tIID", "f p{}"), ("#IID", "p{}")])
def test_the_scan_reads_the_headers_of_plink_2(tmp_path, header, person):
    assert scan(tmp_path, [50, 55, 60], header=header, person=person) == 3


@pytest.mark.parametrize("files, outcome", [
    ({}, contextlib.nullcontext()),
    ({"variant": "1:1:A:G"}, pytest.raises(SystemExit, match="none of")),
    ({"person": "0 p{}"}, pytest.raises(SystemExit, match="the same identifiers"))])
def test_the_scan_stops_if_a_site_matches_no_variant_or_no_person(tmp_path, files, outcome):
    pytest.importorskip("matplotlib")
    scan_all = runpy.run_path(str(METHODS / "genome-scan/driver.py"))["scan"]
    scan_all.__globals__["COVARIATES"] = ["age"]
    with outcome:
        scan_all(types.SimpleNamespace(newton=newton_at(tmp_path, [50, 55, 60, 70], **files)), VARIANTS)


def test_the_scan_leaves_out_a_covariate_of_minus_nine(tmp_path):
    assert scan(tmp_path, [50, -9, 60, 70]) == 3


@pytest.mark.parametrize("allele, persons", [("0", 4), (".", 4), ("T", 0)])
def test_the_scan_counts_a_site_that_has_seen_only_one_allele(tmp_path, allele, persons):
    assert scan(tmp_path, [50, 55, 60, 70], first_allele=allele) == persons


def test_the_scan_takes_more_persons_than_fit_a_block(tmp_path):
    assert scan(tmp_path, [50, 55, 60, 70], persons=100_000) == 4


def test_the_ordinal_fit_converges_if_most_patients_have_one_outcome(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copy(METHODS / "ordinal/schema.json", tmp_path)
    pytest.importorskip("matplotlib")
    main = runpy.run_path(str(METHODS / "ordinal/driver.py"))["main"]
    driver = main.__globals__
    functions = runpy.run_path(str(METHODS / "ordinal/sites/sites.py"))
    outcomes = np.repeat(np.arange(len(driver["OUTCOMES"])), [1] * (len(driver["OUTCOMES"]) - 1) + [100])
    one_arm = pd.DataFrame(np.random.default_rng(1).normal(size=(len(outcomes), 3)), columns=driver["COVARIATES"])
    one_arm["outcome"] = pd.Categorical.from_codes(outcomes, driver["OUTCOMES"])
    table = pd.concat([one_arm.assign(arm=arm) for arm in driver["ARMS"]]).astype({"arm": pd.CategoricalDtype(driver["ARMS"])})
    sites = types.SimpleNamespace(**{name: functools.partial(functions[name], table) for name in ("multinomial", "proportional_odds")})
    driver.update(open_hospitals=lambda _: contextlib.nullcontext(sites), draw_outcomes=lambda *_: None)

    main()

    shares = np.arange(1, len(driver["OUTCOMES"])) / len(outcomes)
    expected = [*np.log(shares / (1 - shares)), *[0] * (len(driver["ARMS"]) - 1)]
    np.testing.assert_allclose(pd.read_csv("results/outcome.csv")["estimate"], expected, atol=1e-8)


@needs_r
def test_fine_gray_refuses_other_names_of_events(tmp_path):
    done = run_r(f"""
        source("{METHODS}/competing-risks/sites/sites.R")
        fine_gray(data.frame(months = 1:30, x = sin(1:30), event = factor(c("censored", "relapse", "dead"))), "x")""", tmp_path)

    assert "The events must be censored, relapse and death." in done.stderr


@needs_r
def test_the_expression_driver_tests_its_first_covariate(tmp_path):
    driver = (METHODS / "expression/driver.R").read_text().replace('c("fusion", "male", "age")', 'c("age", "fusion")')
    done = run_r(f"""
        source("{METHODS}/expression/sites/sites.R")
        set.seed(1)
        x <- cbind(intercept = 1, age = rnorm(20), fusion = 0:1)
        y <- matrix(rnorm(100), 20, dimnames = list(NULL, letters[1:5]))
        dir.create("data")
        writeLines(colnames(y), "data/genes.txt")
        read_site <- function(...) list(x = x, y = y)
        open_sites <- function(...) list(cross_products = cross_products, residual_squares = residual_squares)
        library <- close <- function(...) NULL
        png <- function(...) pdf(NULL)
        {driver}
        stopifnot(all.equal(tests$log_fold_change, unname(coef(lm(y ~ x - 1))["xage", ])))""", tmp_path)

    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("script", sorted(METHODS.glob("*/run")), ids=lambda script: script.parent.name)
def test_a_run_writes_the_example_data_only_if_there_is_none(script, tmp_path):
    shutil.copy(script, tmp_path)
    stubs = 'for name in Rscript python3 dotnet; do eval "$name() { echo \\$1; }"; done; . ./run'

    def steps():
        return subprocess.run(["sh", "-c", stubs, "./run"], cwd=tmp_path, check=True, capture_output=True, text=True).stdout.split()

    first = steps()
    (tmp_path / "data").mkdir()

    assert first[0].startswith("data.") and steps() == first[1:]
