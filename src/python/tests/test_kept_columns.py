"""The runner's conversion of a kept function's result."""

import numpy as np
import pandas as pd
import pytest

from demofl._site_functions.tables import kept_table
from demofl._site_functions.value_file import Kind, Unsendable

DOSES = pd.Series([1.0, np.nan, 3.0])


@pytest.mark.parametrize("cells", [
    (DOSES > 2).where(DOSES.notna()), (DOSES.dropna() > 2).reindex(DOSES.index), [False, None, True], [False, pd.NA, True],
    pd.Series([False, None, True], dtype="boolean")])
def test_booleans_stay_booleans_beside_a_missing_value(cells):
    column, = kept_table({"high": cells}).columns
    assert column.kind == Kind.BOOLEAN
    np.testing.assert_array_equal(column.cells, [0, np.nan, 1])


def test_numbers_that_are_all_0_or_1_stay_numbers():
    assert kept_table({"count": pd.Series([0, None, 1], dtype=object)}).columns[0].kind == Kind.NUMBER


def test_a_sorted_column_returns_to_the_order_of_the_table():
    np.testing.assert_array_equal(kept_table({"dose": DOSES.sort_values()}).columns[0].cells, DOSES)


def test_a_column_that_lacks_a_row_is_refused():
    with pytest.raises(Unsendable, match="lacks rows of the table"):
        kept_table({"dose": DOSES.dropna()})
