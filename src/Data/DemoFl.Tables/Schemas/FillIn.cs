namespace DemoFl.Tables;

/// <summary>The imputation strategy for missing values.</summary>
internal enum FillIn
{
    /// <summary>Numbers get the mean over all owners; categorical fields get no category.</summary>
    Usual,

    /// <summary>Numbers get the median over all owners, at the resolution of a public grid.</summary>
    Median,

    /// <summary>Categorical fields get the mode over all owners.</summary>
    MostFrequent,
}
