using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A column that lacks values, over all sites.</summary>
/// <param name="Source">The column.</param>
/// <param name="Rows">The rows that have it.</param>
/// <param name="Sites">The sites that have it.</param>
/// <param name="IsOfUnits">Whether it has one value for each of the <see cref="ColumnSurvey.UnitsAt"/>, such as a height.</param>
internal sealed record IncompleteColumn(ImputableColumn Source, long Rows, int Sites, bool IsOfUnits)
{
    public bool IsInteger { get; init; }

    /// <summary>The categories that can be imputed, the reference first; empty for a number.</summary>
    public double[] Categories { get; init; } = [];

    /// <summary>Null for categories.</summary>
    public NumberScale? Scale { get; init; }

    /// <summary>Values to begin with, the most typical first.</summary>
    public double[] Typical { get; init; } = [];

    public StudyRefusal RefusalOf(string problem) =>
        new($"'{Source.Name}' cannot be imputed, because {problem}; leave it out, or use fewer columns");
}

/// <summary>The rounds about the observed values, which find the incomplete columns and their scales.</summary>
/// <param name="study">The question.</param>
/// <param name="imputation">Its columns.</param>
internal sealed class ColumnSurvey(Study study, Imputation imputation)
{
    /// <summary>A column is one of units if its values differ within them at most this often, relative to between them.</summary>
    private const double TypingErrors = 0.05;

    /// <summary>Whether a column has a value for each row or for each unit, as far as its observed values tell.</summary>
    private enum Level
    {
        Rows,
        Units,
        Unknown,
    }

    /// <summary>A site's persons if they have several rows, or else the formula's groups; null if its rows are independent.</summary>
    public RowGroups? UnitsAt(StudyRows rows)
    {
        if (study.Counts.HasRepeats && !study.State.Question.IndependentRows && rows.Persons is { } persons)
        {
            return rows.Prepared("persons", [], () => RowGroups.By(Array.ConvertAll(persons.PersonOf, person => (double)person)));
        }

        double[]? ids = study.Analysis.Unit is { } unit ? rows[unit] : null;
        return ids is null ? null : rows.Prepared("units", [ids], () => RowGroups.By(ids));
    }

    /// <summary>
    /// The incomplete columns, in the order in which each is modelled given the earlier ones; and whether a unit has several rows.
    /// </summary>
    /// <exception cref="StudyRefusal">A column has too few values, or the model is of a kind that takes no imputation.</exception>
    public async Task<(IncompleteColumn[] Columns, bool HasUnits)> RunAsync()
    {
        bool hasUnits = await HasUnitsAsync();
        await RequireFixedAsync();
        var counted = await CountAsync();
        var incomplete = Array.FindAll(counted, found => found.Column.Rows < study.Counts.Rows);
        if (incomplete is [])
        {
            return ([], hasUnits);
        }

        RequireOffered(hasUnits);
        var columns = Array.ConvertAll(incomplete, Checked);

        // All sites receive the quantiles and coefficients that follow, so those need enough sites, or the owners' consent.
        await study.InformingSites.RequireConsentAsync(columns.Min(column => column.Sites));
        columns = await new ColumnScales(study, UnitsAt).AddAsync(columns);
        var byLevel = columns.OrderByDescending(column => column.IsOfUnits);
        return ([.. byLevel.ThenBy(column => column.Scale is not null).ThenByDescending(column => column.Rows)], hasUnits);
    }

    private async Task<bool> HasUnitsAsync()
    {
        if (study.Analysis.Unit is null && !study.Counts.HasRepeats)
        {
            return false;
        }

        var round = new StudyRound.Counts(1, IsExact: true, rows => [UnitsAt(rows)?.Rows.Length < rows.Count ? 1 : 0])
        {
            Redact = sites => [Math.Sign(sites[0])],
        };
        return await study.Sums.AskAsync(round) is [1];
    }

    private void RequireOffered(bool hasUnits)
    {
        if (hasUnits && study.Analysis.Survival is not null)
        {
            throw new StudyRefusal(Imputation.RefusalOf("a Cox model with several rows for a person or cluster"));
        }

        if (hasUnits && study.Analysis.Strata?.Keys.Any() == true)
        {
            throw new StudyRefusal(Imputation.RefusalOf("a model with both clusters and strata within sites"));
        }
    }

    /// <summary>A predictor that reads no imputable column must be complete.</summary>
    private async Task RequireFixedAsync()
    {
        var imputable = imputation.Columns.Select(column => column.Field).ToHashSet();
        var required = study.Cohort.Required.Select(variable => variable.Key).ToHashSet();
        var unchanging = imputation.Predictors.Where(variable => !imputable.Overlaps(variable.Fields));
        RowExpression[] doubtful = [.. unchanging.Where(variable => !required.Contains(variable.Key))];
        var round = new StudyRound.Counts(doubtful.Length, IsExact: true, CountMissing)
        {
            Redact = counts => Array.ConvertAll(counts, count => (long)Math.Sign(count)),
        };
        if (doubtful is not [] && Array.IndexOf(await study.Sums.AskAsync(round), 1.0) is >= 0 and int incomplete)
        {
            throw new StudyRefusal(
                $"'{doubtful[incomplete].Name}' cannot be imputed, because the outcome, the strata, an offset or a rule for its blanks "
                    + "would change; name it in complete"
            );
        }

        IEnumerable<long> CountMissing(StudyRows rows) => doubtful.Select(variable => rows[variable].LongCount(double.IsNaN));
    }

    private async Task<Counted[]> CountAsync()
    {
        const int Counts = 6;
        const int Stored = 4;
        var columns = imputation.Columns;
        var round = new StudyRound.Counts(Counts * columns.Length, IsExact: true, CountAll)
        {
            Redact = counts => [.. counts.Chunk(Counts).SelectMany(Verdicts)],
            StoredValues = Stored * columns.Length,
        };
        double[] stored = columns is [] ? [] : await study.Sums.AskAsync(round);
        return [.. columns.Zip(stored.Chunk(Stored), CountedOf)];

        IEnumerable<long> CountAll(StudyRows rows) => columns.SelectMany(column => CountsOf(rows[column.Values], UnitsAt(rows)));

        long[] Verdicts(long[] counts)
        {
            bool isInteger = counts[2] < study.MinRows;
            var level = LevelOf(varying: counts[3], byChance: counts[4], partial: counts[5]);
            return [counts[0], counts[1], isInteger ? 1 : 0, (long)level];
        }

        static Counted CountedOf(ImputableColumn source, double[] own)
        {
            var level = (Level)own[3];
            var column = new IncompleteColumn(source, (long)own[0], (int)own[1], IsOfUnits: level == Level.Units);
            return new Counted(column with { IsInteger = own[2] == 1 }, level);
        }
    }

    /// <summary>
    /// A site's values, whether it has any, and its fractions. Then the units with different values, those that would have them with the
    /// first value of another unit, and those that have the column in only some rows.
    /// </summary>
    private static long[] CountsOf(double[] values, RowGroups? units)
    {
        int known = values.Count(double.IsFinite);
        int fractions = values.Count(value => double.IsFinite(value) && !double.IsInteger(value));
        double[][] byUnit = Array.ConvertAll(units?.Rows ?? [], unit => ColumnMath.Gather(values, unit));
        int partial = byUnit.Count(own => own.Any(double.IsFinite) && own.Any(double.IsNaN));
        var observed = byUnit.Select(own => Array.FindAll(own, double.IsFinite));
        double[][] repeated = [.. observed.Where(own => own.Length > 1)];
        int varying = repeated.Count(own => own.ContainsAnyExcept(own[0]));
        var pairs = repeated.Zip(repeated.Skip(repeated.Length / 2).Concat(repeated));
        int byChance = pairs.Count(pair => pair.First.AsSpan(1).ContainsAnyExcept(pair.Second[0]));
        return [known, Math.Sign(known), fractions, varying, byChance, partial];
    }

    /// <summary>A value at one visit of each person may be a constant, such as a height, or that day's measurement.</summary>
    private Level LevelOf(long varying, long byChance, long partial)
    {
        if (varying > TypingErrors * byChance)
        {
            return Level.Rows;
        }

        if (byChance >= study.MinRows)
        {
            return Level.Units;
        }

        return partial >= study.MinRows ? Level.Unknown : Level.Rows;
    }

    private IncompleteColumn Checked(Counted counted)
    {
        var column = counted.Column;
        if (column.Sites < Math.Min(2, study.State.Parties.Length))
        {
            throw column.RefusalOf("fewer than two sites have values of it");
        }

        if (column.Rows < study.MinRows)
        {
            throw column.RefusalOf($"its values are too few for a model ({study.SmallCells.Minimum})");
        }

        if (counted.Level == Level.Unknown)
        {
            throw new StudyRefusal(
                $"'{column.Source.Name}' cannot be imputed, because its values do not show whether it changes between a person's rows; "
                    + "if it does not, let the sites write it into all of a person's rows, and otherwise use the complete cases"
            );
        }

        return column;
    }

    private sealed record Counted(IncompleteColumn Column, Level Level);
}
