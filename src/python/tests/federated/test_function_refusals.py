"""A site function whose total would be wrong is refused at every call, and each remedy gives the value of the pooled rows."""

import numpy as np
import pandas as pd
import pytest

import demofl

SCHEMA = {"fields": [{"name": "pulse [1/min]", "type": "number"}, {"name": "arm", "type": "string", "categories": ["control", "drug"]}]}
TABLES = {
    name: pd.DataFrame({"pulse [1/min]": pulse + np.arange(rows) % 9, "arm": np.where(np.arange(rows) % 3, "control", "drug")})
    for name, pulse, rows in (("north", 60, 20), ("east", 70, 45), ("south", 80, 30))}
PULSES = pd.concat(TABLES.values())["pulse [1/min]"]
CODE = '''
import time
import demofl, numpy as np

PULSE = "pulse [1/min]"

@demofl.summed(column=demofl.column, statistic=demofl.one_of("sum", "count", "mean", "max"))
def summary(table, column, statistic):
    return table[column].agg(statistic)

@demofl.summed(by_site=True)
def site_means(table):
    return table[PULSE].mean()

@demofl.summed
def slow(table):
    # Its run on the whole sample alone is slow, which keeps the test quick.
    time.sleep(1.5 * (len(table) == 300 and table[PULSE].notna().all() and table[PULSE].iloc[0] == 1))
    return table[PULSE].mean()

@demofl.summed
def untreated(table, is_meant):
    arms = table["arm"].astype(str) if is_meant else table["arm"]
    return ((arms == "control") | (arms == "placebo")).sum()

@demofl.summed
def bootstrap(table, seed, is_own):
    random = demofl.rng(seed) if is_own else np.random.default_rng(seed)
    return table[PULSE].fillna(0) @ random.poisson(1, (len(table), 400))

@demofl.summed
def racing(table):
    return table.loc[table[PULSE] > 1000, PULSE].mean()

@demofl.summed
def stated(table):
    return table[PULSE].max()

@demofl.summed
def only_at_sites(table):
    assert len(table) < 50
    return len(table)

@demofl.summed
def missing(table):
    return [(table[name].isna() | (table[name] == "")).sum() for name in table]

@demofl.summed
def projected(table, seed):
    return table[PULSE].sum() * np.random.default_rng(seed).normal(size=3)
'''


@pytest.fixture(scope="module")
def sites(tmp_path_factory, command_host):
    folder = tmp_path_factory.mktemp("code")
    (folder / "sites.py").write_text(CODE)
    sample = pd.DataFrame({"pulse [1/min]": np.arange(1, 301), "arm": ["control", "drug"] * 150})
    with pytest.MonkeyPatch.context() as patch:
        if command_host:
            patch.setenv("DEMOFL", command_host.program)
        with demofl.open(TABLES, folder, schema=SCHEMA, sample=sample, heartbeat="9s", progress=False) as opened:
            yield opened


def refusal_of(sites, name, returns=None, **arguments):
    with pytest.raises(demofl.SiteFunctionError, match="Nothing was sent") as caught:
        sites.call(name, arguments, returns=returns)
    return caught.value.faults[0].kind


def test_a_mean_or_a_maximum_is_refused_at_every_call_and_its_parts_give_the_pooled_mean(sites):
    column = PULSES.name

    assert sites.summary(column=column, statistic="sum") / sites.summary(column=column, statistic="count") == PULSES.mean()
    for statistic in ("mean", "max", "mean", "mean"):
        assert refusal_of(sites, "summary", column=column, statistic=statistic) == "not-a-sum"
    assert refusal_of(sites, "summary", returns=0.0, column=column, statistic="mean") == "not-a-sum"
    assert sites.summary(column=column, statistic="sum") == PULSES.sum()


def test_the_mean_of_a_subgroup_that_the_sample_lacks_is_refused(sites):
    assert refusal_of(sites, "racing") == "not-a-sum"


def test_a_stated_result_is_checked_if_the_function_runs_on_the_sample(sites):
    assert refusal_of(sites, "stated", returns=0.0) == "not-a-sum"
    assert sites.call("only_at_sites", {}, returns=0) == len(PULSES)
    assert sites.diagnostics[-1].code == "checks-incomplete"


def test_a_declared_term_for_each_site_is_added(sites):
    assert sites.site_means() == pytest.approx(sum(table[PULSES.name].mean() for table in TABLES.values()), rel=1e-12)


def test_a_slow_function_is_checked_too(sites):
    assert refusal_of(sites, "slow") == "not-a-sum"


def test_a_comparison_that_is_never_true_is_refused_unless_the_column_is_made_text(sites):
    assert [refusal_of(sites, "untreated", is_meant=False) for _ in range(3)] == ["never-equal"] * 3
    assert sites.untreated(is_meant=True) == sum((table["arm"] == "control").sum() for table in TABLES.values())
    assert list(sites.missing()) == [0, 0]


def test_one_seed_for_all_sites_is_refused_unless_its_draws_add_up(sites):
    assert refusal_of(sites, "bootstrap", seed=77, is_own=False) == "same-seed"
    assert sites.bootstrap(seed=77, is_own=True).std() == pytest.approx(np.sqrt((PULSES**2).sum()), rel=0.15)
    np.testing.assert_allclose(sites.projected(seed=77), PULSES.sum() * np.random.default_rng(77).normal(size=3), rtol=1e-12)
