"""A few draws of `scripts/differential function-slips`, with every kind of slip. The R package's tests have those in R."""

import function_slips


def test_drawn_functions_are_refused_exactly_if_they_have_a_slip(tmp_path, real_program):
    outcomes = function_slips.rehearse(range(16), "python", tmp_path, calls=2)

    assert [outcome for outcome in outcomes if not outcome.is_right] == []
