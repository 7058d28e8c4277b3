"""Validates models on public data at several sites, beside R and scikit-learn: scripts/differential validation --help."""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd
from sklearn.metrics import brier_score_loss, roc_auc_score

import demofl
from harness.command_host import CommandHost

COX = "Surv(days, failed) ~ scale(age) + meno + size + log(nodes) + log1p(pgr) + hormon"
CHURN = "Churn ~ Contract + InternetService + PaymentMethod + PaperlessBilling + log1p(tenure) + MonthlyCharges"


class Check:
    """Runs jobs in a folder, and prints each figure beside its reference."""

    def __init__(self, host, folder):
        self.host = host
        self.folder = folder
        self.misses = 0

    def command(self, *arguments):
        done = self.host.run(*arguments)
        if done.code:
            raise RuntimeError(f"{arguments[:3]} ended with {done.code}: {done.errors}")

    def describe(self, name, files, target):
        """Drafts a schema as the owners would. Returns it, and each site's data with its mapping."""
        schema = self.folder / f"{name}.json"
        for i, file in enumerate(files):
            self.command("data", "describe", file, "--no-accept", f"--out={schema}", f"--with={schema}" if i else f"--target={target}")
        for i, file in enumerate(files):
            self.command("data", "check", file, "--no-accept", f"--schema={schema}", f"--out={self.folder}/{name}-{i}.json")
        return schema, [f"{file},mapping={self.folder}/{name}-{i}.json" for i, file in enumerate(files)]

    def run(self, name, sites, **keys):
        policy = self.folder / "policy.yaml"
        policy.write_text("subjects: [validate, cox, regression, trees]\nlevel: audited\n")
        commands = self.host.federate(self.folder / name, keys, sites, f"--policy={policy}", "--no-log", "--no-book")
        if commands[0].code:
            raise RuntimeError(f"{name} failed: {[line for command in commands for line in [*command.errors, *command.events[-1:]]]}")
        return demofl.Result(self.folder / name)

    def compare(self, what, value, reference, tolerance):
        is_close = abs(value - reference) <= tolerance
        self.misses += not is_close
        print(f"  {what:<34} {value:.8f}  reference {reference:.8f}  {'within' if is_close else 'NOT within'} {tolerance:g}", flush=True)


def breast_cancer(check):
    """A Cox model of the Rotterdam cohort, validated on the GBSG trial (Royston and Altman, BMC Med. Res. Methodol. 13, 2013)."""
    script = Path(__file__).with_name("validation_check.R")
    expected = json.loads(subprocess.run(["Rscript", "--vanilla", script, check.folder], check=True, stdout=subprocess.PIPE).stdout)
    print("A Cox model fitted on rotterdam at 4 sites, and validated on gbsg at 3, beside R:")
    schema, sites = check.describe("rotterdam", sorted(check.folder.glob("rotterdam-*.csv")), "failed")
    fit = check.run("fit", sites, task="cox", level="audited", schema=schema, formula=COX)
    predictions = fit.predict(check.folder / "gbsg-0.csv")
    for column, key in [("linear predictor", "predictor"), ("std. error", "error")]:
        check.compare(f"largest error of {column}", np.abs(predictions[column] - expected[key]).max(skipna=False), 0, 1e-6)

    schema, _ = check.describe("gbsg", files := sorted(check.folder.glob("gbsg-*.csv")), "failed")
    os.environ["DEMOFL"], hosted = check.host.program, os.environ["DEMOFL"]
    result = demofl.run(files, task="validate", level="audited", schema=schema, fitted=fit, folder=check.folder / "gbsg", progress=False)
    os.environ["DEMOFL"] = hosted
    measures = result["measures"].set_index("measure")
    for name in ["C-index", "calibration slope"]:
        check.compare(name, measures.estimate[name], expected[name][0], 1e-6)
        check.compare("  its standard error", measures["std. error"][name], expected[name][1], 1e-6)


def churn(check, tables):
    """Trains on the operators' tables, and validates on three sites that share the test rows."""
    files = sorted(tables.glob("operator-*"))
    test = pd.read_csv(tables / "test.csv", dtype=str, keep_default_na=False)
    for i in range(3):
        files.append(check.folder / f"test-{i}.csv")
        test[i::3].to_csv(files[-1], index=False)
    schema, sites = check.describe("churn", files, "Churn")
    print(f"Models of churn from {len(sites) - 3} sites, validated on {len(test):,} other rows at 3 sites, beside scikit-learn:")
    jobs = {
        "formula": {"task": "regression", "level": "audited", "formula": CHURN},
        "trees": {"task": "trees", "rounds": 20, "max-depth": 3, "lr": 0.2},
        "network": {"model": "mlp:8", "rounds": 5, "evaluate": "false"},
    }
    for name, keys in jobs.items():
        fit = check.run(name, sites[:-3], schema=schema, **keys)
        predictions = fit.predict(tables / "test.csv")
        risks = predictions["predicted" if name == "formula" else predictions.columns[-1]]
        left = test.Churn == "Yes"
        result = check.run(f"{name}-validated", sites[-3:], task="validate", level="audited", schema=schema, fitted=fit.fitted())
        measures = result["measures"].set_index("measure")
        check.compare(f"{name}: AUC", measures.estimate["AUC"], roc_auc_score(left, risks), 0.002)
        check.compare("  its standard error, by DeLong", measures["std. error"]["AUC"], error := _delong(left, risks), round(error / 20, 5))
        check.compare("  Brier score", measures.estimate["Brier score"], brier_score_loss(left, risks), 1e-6)


def _delong(outcome, score):
    pairs = (np.sign(np.subtract.outer(score[outcome].to_numpy(), score[~outcome].to_numpy())) + 1) / 2
    return np.sqrt(pairs.mean(1).var(ddof=1) / pairs.shape[0] + pairs.mean(0).var(ddof=1) / pairs.shape[1])


def main(arguments=None):
    parser = argparse.ArgumentParser(prog="scripts/differential validation", description=__doc__.partition(":")[0] + ".")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--churn", type=Path, metavar="FOLDER", help="IBM's Telco churn data as operator-* tables and a test.csv")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the tables, schemas and runs in this new folder")
    options = parser.parse_args(arguments)
    with tempfile.TemporaryDirectory(prefix="demofl-") as temporary, CommandHost(options.host) as host:
        check = Check(host, (options.keep or Path(temporary)).absolute())
        check.folder.mkdir(exist_ok=not options.keep)
        breast_cancer(check)
        if options.churn:
            churn(check, options.churn)
    return int(check.misses > 0)


if __name__ == "__main__":
    sys.exit(main())
