"""Sums for a logistic regression in a cohort that the site's database selects. Only counts by covariates leave the database."""
import contextlib
import functools
from pathlib import Path

import numpy as np
import psycopg2

import demofl


@functools.cache
def cohort(service: demofl.DataService, target: int, comparator: int, outcome: int, confounder: int) -> np.ndarray:
    """The rows of cohort.sql. The query runs once, and all steps of the fit use its result."""
    connection = psycopg2.connect(
        host=service.host, port=service.port, dbname=service.database, user=service.user, password=service.password,
        sslmode="verify-full" if service.ca_file else "prefer", sslrootcert=service.ca_file)
    concepts = {"target": target, "comparator": comparator, "outcome": outcome, "confounder": confounder}
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute(Path("cohort.sql").read_text(), concepts)
        return np.array(cursor.fetchall(), float).reshape(-1, 6)


@demofl.summed(concepts=demofl.numbers(shape=4), beta=demofl.numbers(shape=5))
def newton(service: demofl.DataService, concepts: np.ndarray, beta: np.ndarray) -> dict:
    rows = cohort(service, *map(int, concepts))
    x = np.c_[np.ones(len(rows)), rows[:, :4]]
    persons = rows[:, 4]
    events = rows[:, 5]
    risk = 1 / (1 + np.exp(-x @ beta))
    return {"score": x.T @ (events - persons * risk), "information": x.T * (persons * risk * (1 - risk)) @ x}
