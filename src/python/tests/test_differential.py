"""The seeded subsets of `scripts/differential`: real federations beside independent references."""

import pytest

pytest.importorskip("pandas")
pytest.importorskip("sklearn")
pytest.importorskip("torch")

import scikit_draws  # noqa: E402
import slips_draws  # noqa: E402
import training_draws  # noqa: E402

DRAWS = [
    pytest.param(family, draw, id=f"{family.__name__}-{number}")
    for family in (scikit_draws, slips_draws, training_draws) for number, draw in enumerate(family.quick(), 1)]


@pytest.mark.parametrize("family, draw", DRAWS)
def test_a_draw_equals_its_reference_or_is_refused_or_warned_of(family, draw, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert family.check(draw) in ("equal", "refused", "warned")
