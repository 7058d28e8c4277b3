using DemoFl.Analytics.BySite;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Baseline characteristics by group, with standardised differences and tests.</summary>
internal sealed class TableOne : Analysis
{
    public const string Name = "table-one";

    /// <summary>The grouping variable, if any.</summary>
    private readonly RowExpression[] _by;

    private readonly RowExpression[] _columns;

    public TableOne(StudyQuestion question)
        : base(question)
    {
        _by = question.By is { } by ? [Scope.Bind(by).RequireGroups()] : [];
        if (Propensity is not null && _by is [])
        {
            throw new ExpressionException(question.Propensity!, "balance is judged between groups; set by to the treatment");
        }

        var all = question.Complete is { } complete ? ListOf(complete) : Scope.Columns;
        if (question.Columns is { } list)
        {
            var listed = ListOf(list).Select(column => column.HasLevels ? column : column.RequireNumber());
            _columns = [.. listed.DistinctBy(column => column.Key)];
        }
        else
        {
            var withoutDates = all.Where(column => column.Type != FieldType.Date);
            var groupKeys = _by.Select(group => group.Key);
            _columns = [.. withoutDates.ExceptBy(groupKeys, column => column.Key)];
        }
    }

    public override IEnumerable<RowExpression> Variables => [.. _by, .. _columns];

    public override IEnumerable<RowExpression> Required => _by;

    public override RowExpression[] Described => Question.IsStrict ? [] : _columns;

    public override string? AdviceOnRepeats => _by is [] ? null : base.AdviceOnRepeats;

    public override IEnumerable<RowExpression> Compared => _by;

    public override IEnumerable<RowExpression> Groupings => base.Groupings.Union(_by);

    /// <summary>
    /// The groups weigh every column, and every column weighs the groups. Unless rows must be complete, each has its own rows.
    /// </summary>
    public override IEnumerable<Products> Weights
    {
        get
        {
            var withSameRows = Question.IsStrict ? [_columns] : _columns.Chunk(1);
            foreach (var columns in withSameRows)
            {
                yield return new Products([_by], columns) { Complete = columns };
                yield return new Products([.. columns.Chunk(1)], _by) { Complete = columns };
            }
        }
    }

    public override long MaxValues
    {
        get
        {
            long groups = 1L + _by.Sum(by => by.Levels.Length);
            int ofColumns = _columns.Sum(column => column.HasLevels ? column.Levels.Length : QuartileSearch.MaxCounts);
            return groups * (1 + ofColumns);
        }
    }

    public override async Task<StudyFindings> RunAsync(Study study)
    {
        var by = await RareCategories.MergeAsync(study, _by);
        var groups = Tabulation.Of(by);
        var shown = await ScreenColumnsAsync(study, by, groups);
        RowExpression[] factors = [.. shown.OfType<RowExpression>().Where(c => c.HasLevels)];
        RowExpression[] numbers = [.. shown.OfType<RowExpression>().Where(c => !c.HasLevels)];

        if (by is not [])
        {
            RowExpression[] indicators = [.. factors.SelectMany(DesignMatrix.IndicatorsOf)];
            await IsolationTest.RequireAsync(study, indicators, numbers);
        }

        await study.LoggedWeights.DeclareAsync();
        if (study.IsStrict && study.SmallCells.IsSurelySome(study.Counts.Missing.Rows))
        {
            study.Diagnostics.Add(
                StudyCodes.CompleteCasesOnly.Of(
                    $"The table describes complete cases: {study.Counts.Missing} rows lack a value in some column, "
                        + "and are left out of every line. To describe all rows, ask in a plan or at level audited, "
                        + "or give incomplete columns a table of their own."
                )
            );
        }

        var crossTables = factors.Select(factor => Tabulation.Of([.. by, factor]));
        long[][] cells = await study.Cells.CountAsync([groups, .. crossTables]);
        var moments = await GroupMoments.OfAsync(study.Sums, numbers, groups);
        var quartiles = await QuartilesAsync(study, [.. numbers.Zip(moments, (number, ofGroups) => ValuesOf(number, by, ofGroups))]);

        var incompleteFactors = factors.Where((factor, i) => !RareCategories.AreAllMerged(factor) && LacksRows(cells[1 + i].Sum()));
        var incompleteNumbers = numbers.Where((_, i) => LacksRows(moments[i].Sum(group => group.Count)));
        await WarnOfEmptySitesAsync(study, [.. incompleteFactors, .. incompleteNumbers]);

        var table = new TableOneLayout(study, by.SingleOrDefault(), cells[0]);
        var ofSites = new SiteCharacteristics(study, by);
        Array.ForEach(by, group => ofSites.Add(group, cells[0]));
        foreach (var (index, (asked, column)) in _columns.Zip(shown).Index())
        {
            if (column is null || RareCategories.AreAllMerged(column))
            {
                table.AddSuppressed(asked);
                string cause = study.Counts.AtOneSite.Contains(index)
                    ? "all its values are at one site, whose own numbers the table would show"
                    : $"in some group, too few rows have a value or differ from the rest ({study.SmallCells.Minimum})";
                study.Diagnostics.Add(StudyCodes.ColumnSuppressed.Of(asked.Name, $"'{asked.Name}' is suppressed: {cause}."));
            }
            else if (column.HasLevels)
            {
                long[][] counts = [.. cells[1 + Array.IndexOf(factors, column)].Chunk(column.Levels.Length)];
                table.Add(column, counts);
                ofSites.Add(column, column.Levels.Select((_, level) => counts.Sum(group => group[level])).ToArray());
            }
            else
            {
                table.Add(column, moments[Array.IndexOf(numbers, column)], quartiles[Array.IndexOf(numbers, column)]);
                ofSites.Add(column, GroupMoments.Pool(moments[Array.IndexOf(numbers, column)]));
            }
        }

        var result = table.ToResult();
        if (study.Weighting is { } weighting)
        {
            result = await WeightedBalance.AddAsync(study, result, by[0], [.. shown.OfType<RowExpression>()], weighting);
        }

        return new StudyFindings(study, result) { BySite = ofSites.ToAnalysis() };

        bool LacksRows(long known) => known < study.Counts.Rows;
    }

    /// <summary>Each column as it is shown, with its rare categories merged; null if it is suppressed.</summary>
    private async Task<RowExpression?[]> ScreenColumnsAsync(Study study, RowExpression[] by, Tabulation groups)
    {
        var pooled = _columns.Index().ExceptBy(study.Counts.AtOneSite, column => column.Index).ToArray();
        var byLevels = pooled.ToLookup(column => column.Item.HasLevels, column => column.Item);
        var merged = new Queue<RowExpression?>(await RareCategories.MergeWithinAsync(study, [.. byLevels[true]], by));
        var varying = new Queue<bool>(await AreShownAsync(study, groups, [.. byLevels[false]]));
        var shown = new RowExpression?[_columns.Length];
        foreach (var (i, column) in pooled)
        {
            if (column.HasLevels)
            {
                shown[i] = merged.Dequeue();
            }
            else if (varying.Dequeue())
            {
                shown[i] = column;
            }
        }

        return shown;
    }

    /// <summary>Whether each number varies enough in every group that has it. Level strict uses only complete rows.</summary>
    private static async Task<bool[]> AreShownAsync(Study study, Tabulation groups, RowExpression[] numbers)
    {
        Func<long, bool> isEnough = count => study.SmallCells.IsEnough(count);
        Func<long, bool> isNone = count => count == 0;
        bool[][] varies = await study.Cells.TestAsync([.. numbers.Select(number => (groups.Varying(number), isEnough))]);
        bool[] shown = Array.ConvertAll(varies, cells => !cells.Contains(false));
        if (!study.IsStrict)
        {
            var indices = Enumerable.Range(0, numbers.Length);
            int[] partial = [.. indices.Where(i => !shown[i] && varies[i].Contains(true))];
            bool[][] lacks = await study.Cells.TestAsync([
                .. partial.Select(i => (groups.Where(numbers[i], "known", double.IsFinite), isNone)),
            ]);
            foreach (var (i, empty) in partial.Zip(lacks))
            {
                shown[i] = varies[i].Zip(empty).All(group => group.First || group.Second);
            }
        }

        return shown;
    }

    /// <summary>Counts the sites that have rows, but no value in a column. Level strict uses only complete rows.</summary>
    private static async Task WarnOfEmptySitesAsync(Study study, RowExpression[] columns)
    {
        if (columns is [] || study.IsStrict)
        {
            return;
        }

        double[] counts = await study.Sums.AskAsync(new StudyRound.Counts(columns.Length, IsExact: true, Flags));
        foreach (var (column, emptySites) in columns.Zip(counts).Where(pair => pair.Second > 0))
        {
            study.Diagnostics.Add(SitesWithRows.WithoutValues(column.Name, (long)emptySites, study.State.Parties.Length));
        }

        IEnumerable<long> Flags(StudyRows rows) => columns.Select(column => IsEmptyAt(rows, column) ? 1L : 0);

        static bool IsEmptyAt(StudyRows rows, RowExpression column) => rows.Count > 0 && Array.TrueForAll(rows[column], double.IsNaN);
    }

    /// <summary>The quartiles by number and then by group; null where one would have fewer than m persons on a side.</summary>
    private static async Task<Quartiles?[][]> QuartilesAsync(Study study, GroupValues[][] numbers)
    {
        Func<long, bool> suffice = count => count >= 4L * study.MinRows;
        GroupValues[] groups = [.. numbers.SelectMany(ofNumber => ofNumber).Where(group => suffice(group.Moments.Count))];
        if (study.Counts.CountsPersons)
        {
            bool[][] passed = await study.Cells.TestAsync([.. groups.Select(group => (group.Known, suffice))]);
            groups = [.. groups.Where((_, i) => passed[i][0])];
        }

        var found = await (study.IsStrict ? QuartileSearch.RunAsync(study, groups) : ExactQuartileSearch.RunAsync(study.Sums, groups));
        var byGroup = groups.Zip(found).ToDictionary();
        return [.. numbers.Select(ofNumber => Array.ConvertAll(ofNumber, byGroup.GetValueOrDefault))];
    }

    /// <summary>A number's values in all rows, and then in each group.</summary>
    private static GroupValues[] ValuesOf(RowExpression number, RowExpression[] by, GroupMoments[] moments)
    {
        var all = new GroupValues(number, Tabulation.Of(), GroupMoments.Pool(moments));
        var groups = by.SelectMany(factor => factor.Levels.Select((_, level) => Tabulation.Of().InGroup(factor, level)));
        return [all, .. groups.Zip(moments, (group, own) => new GroupValues(number, group, own))];
    }
}
