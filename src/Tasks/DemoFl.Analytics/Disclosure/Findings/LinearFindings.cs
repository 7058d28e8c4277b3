namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Turns the linear test's exposures into findings. Ordinary studies also set single persons apart, by missing values and rare categories.
/// Those rank below a person whom the analyst's own choices set apart, and whom the analyst may therefore know.
/// </summary>
/// <param name="log">The dataset's weight log.</param>
/// <param name="earlier">Its entries.</param>
/// <param name="asked">The new questions.</param>
/// <param name="table">The snapshot that they read.</param>
/// <param name="cancellation">Ends the work.</param>
internal sealed class LinearFindings(
    WeightLog log,
    QuestionWeights[] earlier,
    QuestionWeights[] asked,
    OwnerTable table,
    CancellationToken cancellation
)
{
    /// <summary>Whether the sites can count a small difference together, as in a project's plan.</summary>
    public bool NamesPairs { get; init; }

    public DisclosureFinding[] Find(int minRows)
    {
        var (test, all) = log.Test(earlier, asked, table, cancellation);
        if (test is null)
        {
            return [new(FindingKind.Untested, ["too many groups and columns"], []) { Key = DisclosureKeys.TooLarge }];
        }

        Exposure[] combined = [.. test.Combined()];
        Exposure[] alone = [.. test.Alone()];
        var choices = combined is [] && alone is [] ? [] : Array.ConvertAll(all, question => new AnalystChoices(question));
        var withoutGaps = choices is [] ? null : IsolatedWithoutGaps(choices);
        var plainTest = choices is [] ? null : TestWithoutComputedNumbers(choices);
        var plainlyCombined = (plainTest?.Combined() ?? []).Select(exposure => exposure.Row).ToHashSet();
        var plainlyAlone = (plainTest?.Alone() ?? []).Select(exposure => exposure.Row).ToHashSet();
        var few = NamesPairs ? test.Differences.Few(minRows) : test.CloseGroups(minRows, includesPooled: true);
        return
        [
            .. Grouped(combined, DisclosureKeys.Combined, e => IsDueToGaps(e) ? FindingKind.MissingValue : KindOf(e, plainlyCombined)),
            .. Grouped(few, DisclosureKeys.CloseGroups, _ => FindingKind.SmallDifference),
            .. Grouped(alone, DisclosureKeys.Alone, e =>
                IsDueToGaps(e) || IsRare(e, all, choices) ? FindingKind.RareValue : KindOf(e, plainlyAlone)
            ),
            .. from question in asked
            where Array.Exists(question.Sets, set => set.Groups is { BySize: true })
            select new DisclosureFinding(FindingKind.RandomIntercept, [$"'{question.Name}'"], [])
            {
                Key = DisclosureKeys.RandomIntercept(question.Name),
            },
        ];

        bool IsDueToGaps(Exposure exposure) => withoutGaps?.Contains(exposure.Row) == false;

        // If no computed number is needed, and all conditions leave the person in a broad group, their own values set them apart.
        FindingKind KindOf(Exposure exposure, HashSet<int?> withoutNumbers)
        {
            IEnumerable<int> peers = table.All;
            foreach (int index in exposure.Questions)
            {
                bool canEvaluate = all[index].Schema == asked[0].Schema || choices[index].IsEmpty;
                peers = canEvaluate ? choices[index].PeersOf(exposure.Row!.Value, peers, table) : [];
            }

            bool isChance = withoutNumbers.Contains(exposure.Row) && peers.DistinctBy(PersonOf).Take(minRows).Count() == minRows;
            return isChance ? FindingKind.RareValue : FindingKind.SinglePerson;
        }

        // An approval covers all exposures of the same questions under one key, whatever their kinds.
        IEnumerable<DisclosureFinding> Grouped(
            IEnumerable<Exposure> exposures,
            Func<DisclosureFinding, string, string> keyOf,
            Func<Exposure, FindingKind> kindOf
        )
        {
            foreach (var ofQuestions in exposures.GroupBy(exposure => string.Join(',', exposure.Questions)))
            {
                string key = keyOf(FindingOf(default, [.. ofQuestions], all), test.Unit);

                // The total can hide one difference and not another, so each is a finding of its own.
                foreach (var ofKind in ofQuestions.GroupBy(exposure => (Kind: kindOf(exposure), exposure.Pairs)))
                {
                    yield return FindingOf(ofKind.Key.Kind, [.. ofKind], all) with
                    {
                        Key = key,
                    };
                }
            }
        }
    }

    /// <summary>Replaces missing values by the column's other values, in turn.</summary>
    private static double[] Filled(double[] values)
    {
        double[] known = Array.FindAll(values, value => !double.IsNaN(value));
        if (known is [])
        {
            return values;
        }

        return [.. values.Select((value, row) => double.IsNaN(value) ? known[row % known.Length] : value)];
    }

    private LinearTest? TestWithoutComputedNumbers(AnalystChoices[] choices)
    {
        var plain = Array.ConvertAll(choices, question => question.WithoutComputedNumbers());
        int firstNew = plain.Length - asked.Length;
        return log.Test(plain[..firstNew], plain[firstNew..], table, cancellation).Test;
    }

    private DisclosureFinding FindingOf(FindingKind kind, Exposure[] found, QuestionWeights[] all)
    {
        int firstNew = all.Length - asked.Length;
        var newFirst = found[0].Questions.OrderBy(i => i < firstNew);
        var sources = newFirst.Select(i => DisclosureKeys.Source(all[i].Name, i < firstNew));
        int[] rows = [.. found.Select(exposure => exposure.Row).OfType<int>().Distinct()];
        int persons = rows is [] ? found.Min(exposure => exposure.Rows) : rows.Length;
        return new DisclosureFinding(kind, [.. sources], [.. found.Select(exposure => exposure.Column).Distinct()], persons)
        {
            Rows = rows,
            Pairs = found[0].Pairs,
            Covers = [.. found.Select(CoverOf)],
        };
    }

    private string CoverOf(Exposure exposure)
    {
        string column = exposure.Column;
        ulong digest = table.DigestOf(asked.SelectMany(question => question.Columns).First(field => field.Value == column).Key);
        return exposure.Row is { } own ? DisclosureKeys.Value(own, column, digest) : DisclosureKeys.Total(exposure.Members, column, digest);
    }

    /// <summary>
    /// The rows that stay isolated when missing values are filled in, apart from those of probed columns; null if that cannot be tested.
    /// Filling in can also give a person company in a group, so only persons who lack a value themselves can drop out.
    /// </summary>
    private HashSet<int?>? IsolatedWithoutGaps(AnalystChoices[] choices)
    {
        var chosen = choices.SelectMany(question => question.ProbedColumns).ToHashSet();
        bool[] lacksValue = new bool[table.Rows];
        if (log.Test(earlier, asked, table, cancellation, Fill).Test is not { } test)
        {
            return null;
        }

        var lacking = table.All.Where(row => lacksValue[row]).Select(PersonOf).ToHashSet();
        return
        [
            .. test.Combined().Concat(test.Alone()).Select(exposure => exposure.Row),
            .. table.All.Where(row => !lacking.Contains(PersonOf(row))),
        ];

        double[] Fill(string column, double[] values)
        {
            if (chosen.Contains(column))
            {
                return values;
            }

            Array.ForEach(table.All, row => lacksValue[row] |= double.IsNaN(values[row]));
            return Filled(values);
        }
    }

    /// <summary>Whether one question would isolate the row even without a filter or computed variable.</summary>
    private bool IsRare(Exposure exposure, QuestionWeights[] all, AnalystChoices[] choices)
    {
        int index = exposure.Questions[0];
        var categories =
            from field in all[index].Columns.Keys
            where choices[index].Schema.Fields[field].HasLevels || ExpressionFindings.AreCodes(table[field])
            select table[field];
        return choices[index].IsEmpty || categories.Any(IsOnlyInCategory);

        bool IsOnlyInCategory(double[] values) => values.Count(value => value == values[exposure.Row!.Value]) == 1;
    }

    private int PersonOf(int row) => table.ByPerson?.PersonOf[row] ?? row;
}
