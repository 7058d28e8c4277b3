namespace DemoFl.Analytics;

/// <summary>The sections of an answer to a statistics query.</summary>
internal enum AnswerPart
{
    /// <summary>The row count.</summary>
    Rows,

    /// <summary>The count of a column's non-missing values.</summary>
    Values,

    /// <summary>The row count of each category of a column.</summary>
    Levels,

    /// <summary>The contingency table of two columns, row-major. The last row and column count missing values.</summary>
    Crossed,

    /// <summary>A numeric column's histogram, over <see cref="PowerOfTwoBins"/>, the grid's bins or merged bins.</summary>
    Numbers,

    /// <summary>The count of rows that have all correlated columns.</summary>
    Complete,

    /// <summary>The count of rows that have this column but not all correlated columns.</summary>
    Incomplete,

    /// <summary>The non-empty flag for <see cref="Incomplete"/>: 0 if there is no such row, otherwise a random word.</summary>
    AnyIncomplete,

    /// <summary>A column's sum and sum of squares.</summary>
    Moments,

    /// <summary>The sum of a column's numbers over complete rows.</summary>
    CompleteSum,

    /// <summary>A column's cross products with itself and each later correlated column.</summary>
    Products,

    /// <summary>Level strict: a flag for a column with missing values. The result gives their number anyway.</summary>
    AnyMissing,

    /// <summary>Level audited: the counts of all and of complete rows. See <see cref="ExactScreening"/>.</summary>
    ScreenedRows,

    /// <summary>Level audited: a column's value count, then its category counts or the count of values other than the mode.</summary>
    ScreenedField,

    /// <summary>Level audited: a contingency table.</summary>
    ScreenedCrossed,

    /// <summary>Level strict: not 0 if a party has replaced a column's exact histogram by random words.</summary>
    WithheldBins,

    /// <summary>Level strict: likewise for the sums of the correlations.</summary>
    WithheldProducts,

    /// <summary>The number of sites without any value in a column that has enough of them elsewhere.</summary>
    EmptySites,

    /// <summary>Level strict: the rows that <see cref="RowSuppression"/> has dropped from the correlations.</summary>
    Dropped,

    /// <summary>The number of persons, if a table repeats any.</summary>
    Persons,
}

/// <summary>The layout of an answer's consecutive sections.</summary>
internal sealed class AnswerParts
{
    private readonly Dictionary<(AnswerPart, int), Range> _ranges = [];

    /// <summary>The answer length in 64-bit words.</summary>
    public int Length { get; private set; }

    /// <summary>The range of a section.</summary>
    /// <param name="part">The kind of section.</param>
    /// <param name="index">The index of the schema field or column pair.</param>
    public Range this[AnswerPart part, int index = 0] => _ranges[(part, index)];

    public bool Has(AnswerPart part, int index = 0) => _ranges.ContainsKey((part, index));

    public void Add(AnswerPart part, int index, int length)
    {
        _ranges.Add((part, index), Length..checked(Length + length));
        Length += length;
    }
}
