namespace DemoFl.Analytics.Disclosure;

/// <summary>Values of a site's rows that follow from exact answers.</summary>
/// <param name="Column">The file's column.</param>
/// <param name="Questions">The indices of questions whose answers suffice.</param>
/// <param name="Row">The first row of the one person whose values follow; null for a sum over a few.</param>
/// <param name="Rows">The number of persons.</param>
internal sealed record Exposure(string Column, int[] Questions, int? Row, int Rows = 1)
{
    /// <summary>The first row of each of those few, if <see cref="GroupDifferences"/> has found them.</summary>
    public int[] Members { get; init; } = [];

    /// <summary>The keys of the pairs of groups that differ in them.</summary>
    public ulong[] Pairs { get; init; } = [];
}

/// <summary>
/// Finds what new questions reveal about single rows, together with earlier ones. For each column, it puts all weight vectors that are
/// applied to that column side by side. It sees one site's rows, which is cautious: other sites' rows can only lower a leverage.
/// The rows of one person are tested together, and count once.
/// </summary>
internal sealed class LinearTest
{
    /// <summary>Bounds the work, which grows with the square of the vectors.</summary>
    public const int MaxVectors = 2_000;

    /// <summary>Under 0.1 % of normal vectors of rank r lie more than √r plus this from their mean, in standard deviations.</summary>
    private const double OrdinaryExcess = 3;

    private readonly WeightVectors _vectors;
    private readonly PersonRows? _persons;
    private readonly int _firstNew;
    private readonly double[][] _gram;

    /// <summary>The rows that all vectors together may isolate. Those of one column can isolate no other.</summary>
    private readonly (int Row, double[][] Values)[] _candidates;

    private readonly Dictionary<string, Projection> _projections = [];

    /// <param name="vectors">The vectors of the earlier questions, then of the new ones; at most <see cref="MaxVectors"/>.</param>
    /// <param name="firstNew">The index of the first new question.</param>
    /// <param name="persons">The table's rows by person; null if each row is a different person.</param>
    /// <param name="recent">The spans of the dataset's last test; null to compute everything.</param>
    /// <param name="cancellation">Ends the passes over the rows.</param>
    public LinearTest(WeightVectors vectors, int firstNew, PersonRows? persons, RecentSpans? recent, CancellationToken cancellation)
    {
        int[] all = [.. Enumerable.Range(0, vectors.Count)];
        var span = recent?.Of(vectors, vectors.OfQuestionsBefore(firstNew), cancellation) ?? VectorSpan.Of(vectors, all, [], cancellation);
        var suspects = span.Suspects(persons?.PersonOf);
        _vectors = vectors;
        _firstNew = firstNew;
        _gram = span.GramOf(vectors);
        _persons = persons;
        _candidates = suspects.Count == 0 ? [] : [.. vectors.ToMatrix(all, cancellation).RowsOf(suspects, persons?.PersonOf)];
    }

    /// <summary>The word for what its findings count.</summary>
    public string Unit => _persons is null ? "rows" : "persons";

    public GroupDifferences Differences => new(_vectors, _firstNew, _persons);

    /// <summary>The uses of each column that a new question reads.</summary>
    private IEnumerable<WeightUse[]> Columns
    {
        get
        {
            var byColumn = _vectors.Uses.GroupBy(use => use.Column, (_, uses) => uses.ToArray());
            return byColumn.Where(uses => Array.Exists(uses, IsNew));
        }
    }

    /// <summary>
    /// The rows that only a combination of sets isolates. One set does so for a site's only patient in a common category, whom the other
    /// sites' rows hide; the test within the question has checked that. Such a row is tested without the vectors that isolate it there.
    /// </summary>
    /// <remarks>An outlier is nearly isolated from the start, so the step from there to its exact value is tested too.</remarks>
    public IEnumerable<Exposure> Combined()
    {
        double[] limits = [Projection.MaxLeverage, Projection.Exact];
        foreach (var uses in Columns)
        {
            foreach (double limit in limits)
            {
                foreach (var (row, values) in _candidates.Where(person => Isolates(uses, person.Values, limit)))
                {
                    bool isAlone = SetsOf(uses).Any(set => Isolates(set, values, limit));
                    var tested = isAlone ? WithoutIsolating(uses, values) : uses;
                    double reached = isAlone ? Projection.Exact : limit;
                    if (IsNewlyIsolated(tested, values, reached))
                    {
                        yield return new Exposure(uses[0].Column, Needed(tested, values, reached), row);
                    }
                }
            }
        }
    }

    /// <summary>The rows that a new set isolates on its own.</summary>
    public IEnumerable<Exposure> Alone()
    {
        foreach (var uses in Columns)
        {
            var newSets = SetsOf(uses.Where(IsNew));
            foreach (var (row, values) in _candidates)
            {
                if (!IsNewlyIsolated(uses, values, Projection.MaxLeverage))
                {
                    continue;
                }

                var isolating = newSets.FirstOrDefault(set => Isolates(set, values, Projection.MaxLeverage));
                if (isolating is not null)
                {
                    yield return new Exposure(uses[0].Column, [isolating.First().Question], row);
                }
            }
        }
    }

    /// <summary>
    /// Whether a person has so many rows that ordinary values of a number could isolate them. Their leverage would then decide a refusal
    /// and so reveal those values, whereas a single row must be an outlier for that. This test uses only ranks and row counts.
    /// </summary>
    /// <param name="includesPooled">Whether to include what one set spans alone, which the test within a question covers.</param>
    public bool HasLargePerson(bool includesPooled = false) =>
        _persons is not null && Columns.Any(uses => HasLargePerson(uses, _persons, includesPooled));

    /// <summary>Groups that have most rows in common, and differ in two to m - 1. Each such row has a leverage of 1/2 at most.</summary>
    /// <param name="minRows">The minimum row count m.</param>
    /// <param name="includesPooled">
    /// Whether to include the pairs that other rules judge by pooled counts: those within a set, and those of two sets' whole rows.
    /// </param>
    public IEnumerable<Exposure> CloseGroups(int minRows, bool includesPooled = false)
    {
        foreach (var uses in Columns)
        {
            foreach (var (later, earlier) in NewPairsOfGroups(uses))
            {
                bool areWhole = _vectors.IsWhole(later.Vector) && _vectors.IsWhole(earlier.Vector);
                bool isPooled = areWhole || later.Set == earlier.Set;
                double common = _gram[later.Vector][earlier.Vector];
                if ((isPooled && !includesPooled) || common == 0)
                {
                    continue;
                }

                double distance = DistanceOf(later.Vector, earlier.Vector, minRows);
                if (distance >= 2 && distance < Math.Min(minRows, common))
                {
                    int[] questions = [earlier.Question, later.Question];
                    yield return new Exposure(uses[0].Column, [.. questions.Distinct().Order()], Row: null, (int)distance);
                }
            }
        }
    }

    /// <summary>Whether a group, or the intersection of two, has 1 to m - 1 persons.</summary>
    public bool HasSmallCell(int minRows)
    {
        int[] groups = [.. Enumerable.Range(0, _vectors.Count).Where(_vectors.IsIndicator)];
        var overlaps = groups.SelectMany(_ => groups, (one, other) => OverlapOf(one, other, minRows));
        return overlaps.Any(persons => persons > 0 && persons < minRows);
    }

    private static IEnumerable<IEnumerable<WeightUse>> SetsOf(IEnumerable<WeightUse> uses) =>
        uses.Where(use => use.Set is not null).OrderBy(use => use.Question).GroupBy(use => use.Set);

    /// <summary>The pairs of different indicators of which a new question uses at least one.</summary>
    private IEnumerable<(WeightUse Later, WeightUse Earlier)> NewPairsOfGroups(WeightUse[] uses)
    {
        var indicators = uses.Where(use => !use.IsSample && _vectors.IsIndicator(use.Vector));
        WeightUse[] groups = [.. indicators.DistinctBy(use => use.Vector)];
        foreach (var (index, later) in groups.Index())
        {
            foreach (var earlier in groups.Take(index))
            {
                if (IsNew(later) || IsNew(earlier))
                {
                    yield return (later, earlier);
                }
            }
        }
    }

    /// <summary>The persons in whom two indicators differ, or any number from the limit on.</summary>
    private double DistanceOf(int one, int other, int limit)
    {
        double rows = _gram[one][one] + _gram[other][other] - (2 * _gram[one][other]);
        return PersonsIn(rows, () => _vectors.RowsBetween(one, other), limit);
    }

    /// <summary>The persons with a row in both indicators, or any number from the limit on.</summary>
    private double OverlapOf(int one, int other, int limit)
    {
        double rows = _gram[one][other];
        return PersonsIn(rows, () => _vectors.RowsInBoth(one, other), limit);
    }

    /// <summary>Lists the rows only if their number does not settle the matter.</summary>
    private double PersonsIn(double rows, Func<IEnumerable<int>> list, int limit)
    {
        if (_persons is null || rows < 2 || rows >= (double)limit * _persons.MostRows)
        {
            return rows;
        }

        return list().DistinctBy(row => _persons.PersonOf[row]).Take(limit).Count();
    }

    private bool HasLargePerson(WeightUse[] uses, PersonRows persons, bool includesPooled)
    {
        int rank = ProjectionOf(uses).Rank;

        // With k equal rows at a distance d from n others, the odds of a person's leverage are k d² / n.
        double odds = Projection.MaxLeverage / (1 - Projection.MaxLeverage);
        double maxShare = odds / (odds + Math.Pow(Math.Sqrt(rank) + OrdinaryExcess, 2));
        var cohorts = uses.Where(IsNew).Select(use => use.Vector).Where(_vectors.IsWhole).Distinct();
        if (!cohorts.Any(cohort => HasPersonWith(cohort, Math.Max(2, maxShare * _gram[cohort][cohort]))))
        {
            return false;
        }

        var indicators = uses.Where(use => _vectors.IsIndicator(use.Vector));
        var earlier = uses.Where(use => !IsNew(use));
        return Exceeds(indicators) && Exceeds(earlier) && (includesPooled || SetsOf(uses).All(Exceeds));

        bool Exceeds(IEnumerable<WeightUse> part) => rank > ProjectionOf(part).Rank;

        bool HasPersonWith(int cohort, double rows) =>
            persons.MostRows >= rows
            && _vectors.RowsInBoth(cohort, cohort).CountBy(row => persons.PersonOf[row]).Any(own => own.Value >= rows);
    }

    private bool IsNew(WeightUse use) => use.Question >= _firstNew;

    /// <summary>Whether the vectors isolate a sum over a person's rows that the earlier ones did not.</summary>
    private bool IsNewlyIsolated(WeightUse[] uses, double[][] rows, double limit) =>
        IsolatedSums(uses, rows, limit) is > 0 and int sums && sums > IsolatedSums(uses.Where(use => !IsNew(use)), rows, limit);

    /// <summary>Leaves out each vector with which the first set that has it would isolate the row.</summary>
    private WeightUse[] WithoutIsolating(WeightUse[] uses, double[][] rows)
    {
        var isKept = new Dictionary<int, bool>();
        foreach (var vectors in SetsOf(uses).Select(set => set.Select(use => use.Vector)))
        {
            var span = new Projection(_gram, vectors.Where(isKept.GetValueOrDefault));
            foreach (int vector in vectors.Where(vector => !isKept.ContainsKey(vector)))
            {
                isKept[vector] = span.TryAdd(_gram, vector, rows);
            }
        }

        return Array.FindAll(uses, use => isKept.GetValueOrDefault(use.Vector, true));
    }

    /// <summary>Questions that isolate a row, none of which can be spared. The earliest are preferred.</summary>
    private int[] Needed(WeightUse[] uses, double[][] rows, double limit)
    {
        var needed = uses.Select(use => use.Question).ToHashSet();
        int sums = IsolatedSums(uses, rows, limit);
        foreach (int spared in needed.OrderDescending().ToArray())
        {
            if (IsolatedSums(uses.Where(use => use.Question != spared && needed.Contains(use.Question)), rows, limit) == sums)
            {
                needed.Remove(spared);
            }
        }

        return [.. needed.Order()];
    }

    private bool Isolates(IEnumerable<WeightUse> uses, double[][] rows, double limit) => IsolatedSums(uses, rows, limit) > 0;

    private int IsolatedSums(IEnumerable<WeightUse> uses, double[][] rows, double limit) => ProjectionOf(uses).IsolatedSums(rows, limit);

    private Projection ProjectionOf(IEnumerable<WeightUse> uses)
    {
        int[] columns = [.. uses.Select(use => use.Vector).Distinct().Order()];
        string key = string.Join(',', columns);
        if (!_projections.TryGetValue(key, out var projection))
        {
            projection = new Projection(_gram, columns);
            _projections[key] = projection;
        }

        return projection;
    }
}
