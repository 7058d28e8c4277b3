using System.Text.RegularExpressions;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Sample rows, divided by persons between two sites. Parts that differ in every column show a function that takes its centre or its bins
/// from the rows. Random parts show a mean or a maximum within a subgroup, which only one of the unlike parts has. The seeds are fixed.
/// Immutable.
/// </summary>
internal sealed class SampleSplit
{
    private const int MaxRows = 1200;
    private const double ShareOfFirst = 0.4;
    private const double ShareOfBlanks = 0.1;
    private const int TiedPersons = 10;

    /// <summary>If the first part has a multiple of this many rows, folds by a row's position are those of the whole.</summary>
    private const int FoldPeriod = 60;

    /// <summary>A column with fewer distinct numbers keeps them all in both parts, since a function may group by it.</summary>
    private const int FewestToNarrow = 8;

    private SampleSplit(TableValue table, int[][] persons, int inFirst)
    {
        // The parts begin at opposite ends, so that an order by first appearance differs too.
        int[] first = [.. persons.Take(inFirst).SelectMany(rows => rows)];
        int[] second = [.. persons.Skip(inFirst).Reverse().SelectMany(rows => rows)];
        First = Take(table, first);
        Second = Take(table, second);
        Whole = Take(table, [.. first, .. second]);
        int[][] singles = [persons[0], persons[inFirst], persons[^1]];
        SinglePersons = Array.ConvertAll(singles, rows => Take(table, rows[..1]));
    }

    public TableValue First { get; }

    public TableValue Second { get; }

    /// <summary>The rows of both parts.</summary>
    public TableValue Whole { get; }

    /// <summary>One row each of the first person, a middle one and the last.</summary>
    public TableValue[] SinglePersons { get; }

    /// <summary>Whether some of the sample's values have been made missing.</summary>
    public bool HasBlanks { get; private init; }

    /// <summary>
    /// A split with unlike ranges, one with missing values, and a random one with ties. There is none of a single person.
    /// </summary>
    public static SampleSplit[] Of(HandedTable sample, FunctionsRequest request)
    {
        var random = new Random(1);
        int[][] persons = SomePersons(sample, random);
        if (persons.Length < 2)
        {
            return [];
        }

        return
        [
            WithUnlikeRanges(sample, persons, random),
            WithBlanks(sample, persons, random, $"{request.Where} {request.Complete}"),
            WithTies(sample.Value, persons),
        ];
    }

    private static SampleSplit WithUnlikeRanges(HandedTable sample, int[][] persons, Random random)
    {
        var table = sample.Value;
        int[][] ordered = Ordered(table, persons, random, direction: () => 1);
        int inFirst = PersonsInFirst(ordered);
        int[] first = [.. ordered.Take(inFirst).SelectMany(rows => rows)];
        var columns = table.Columns.Select(column => IsOfPersons(column, sample) ? column : Narrowed(column, first));
        return new SampleSplit(new TableValue(table.Rows, [.. columns]), ordered, inFirst);
    }

    /// <summary>A column that the cohort's text names is not missing at any site.</summary>
    private static SampleSplit WithBlanks(HandedTable sample, int[][] persons, Random random, string cohort)
    {
        var table = sample.Value;
        int[][] ordered = Ordered(table, persons, random, direction: () => (2 * random.Next(2)) - 1);
        var columns = table.Columns.Select(column => MayBeMissing(column) ? Blanked(column, random) : column);
        return new SampleSplit(new TableValue(table.Rows, [.. columns]), ordered, PersonsInFirst(ordered)) { HasBlanks = true };

        bool MayBeMissing(ValueColumn column) =>
            !IsOfPersons(column, sample) && !Regex.IsMatch(cohort, $@"(?<!\w){Regex.Escape(column.Name)}(?!\w)");
    }

    /// <summary>
    /// Real measurements are rounded, so sites share values, which drawn fractions never do. Integers may be identifiers.
    /// </summary>
    private static SampleSplit WithTies(TableValue table, int[][] persons)
    {
        var columns = table.Columns.Select(column => HasFractions(column) ? Tied(column) : column);
        return new SampleSplit(new TableValue(table.Rows, [.. columns]), persons, PersonsInFirst(persons));

        static bool HasFractions(ValueColumn column) =>
            Array.Exists(column.Numbers, value => double.IsFinite(value) && !double.IsInteger(value));

        ValueColumn Tied(ValueColumn column)
        {
            double[] numbers = [.. column.Numbers];
            int pairs = Math.Min(TiedPersons, persons.Length / 2);
            for (int pair = 0; pair < pairs; pair++)
            {
                numbers[persons[^(pair + 1)][0]] = numbers[persons[pair][0]];
            }

            return column with
            {
                Numbers = numbers,
            };
        }
    }

    private static int PersonsInFirst(int[][] persons)
    {
        int wanted = (int)(ShareOfFirst * persons.Sum(rows => rows.Length));
        wanted -= wanted > FoldPeriod ? wanted % FoldPeriod : 0;
        int count = 1;
        for (int rows = persons[0].Length; rows < wanted && count < persons.Length - 1; count++)
        {
            rows += persons[count].Length;
        }

        return count;
    }

    /// <summary>The rows of each of as many drawn persons as fit into a trial.</summary>
    private static int[][] SomePersons(HandedTable sample, Random random)
    {
        var byPerson = Enumerable.Range(0, sample.Value.Rows).GroupBy(PersonOf(sample));
        int[][] persons = [.. byPerson.Select(rows => rows.ToArray())];
        random.Shuffle(persons);
        long fitting = (long)persons.Length * MaxRows / Math.Max(sample.Value.Rows, MaxRows);
        return [.. persons.Take((int)Math.Max(fitting, 2))];
    }

    /// <summary>A text that the analyst has asked for may be an identifier, even if a node would not take it for one.</summary>
    private static Func<int, object> PersonOf(HandedTable sample)
    {
        const int FewestIdentifiers = 10;
        if (sample.PersonOfRow is { } persons)
        {
            return row => persons[row];
        }

        var texts = sample.Value.Columns.Select(column => column.Texts);
        var repeated = texts.Where(cells => cells.Distinct().Count() < cells.Length);
        string?[]? keys = repeated.FirstOrDefault(cells => cells.Distinct().Count() >= FewestIdentifiers);
        return row => (object?)keys?[row] ?? row;
    }

    /// <summary>Orders the persons by the sum of their standardised values, with noise that leaves common values in both parts.</summary>
    private static int[][] Ordered(TableValue table, int[][] persons, Random random, Func<int> direction)
    {
        double[] scores = Array.ConvertAll(persons, _ => (3 * random.NextDouble()) - 1.5);
        var columns = table.Columns.Where(column => column.Kind != ColumnKind.Text).ToArray();
        foreach (var column in columns)
        {
            double[] values = Standardised(Array.ConvertAll(persons, rows => column.Numbers[rows[0]]));
            double weight = direction() / Math.Sqrt(columns.Length);
            for (int person = 0; person < persons.Length; person++)
            {
                scores[person] += weight * values[person];
            }
        }

        int[][] ordered = [.. persons];
        Array.Sort(scores, ordered);
        return ordered;
    }

    /// <summary>A missing value becomes 0, as do all values of a constant column.</summary>
    private static double[] Standardised(double[] values)
    {
        double[] known = [.. values.Where(double.IsFinite).DefaultIfEmpty()];
        double mean = known.Average();
        double deviation = Math.Sqrt(known.Average(value => Math.Pow(value - mean, 2)));
        var scaled = values.Select(value => (value - mean) / deviation);
        return [.. scaled.Select(value => double.IsFinite(value) ? value : 0)];
    }

    private static bool IsOfPersons(ValueColumn column, HandedTable sample) => column.Name == sample.PersonOfRow?.Column;

    /// <summary>Replaces a column's extremes in these rows by their neighbours. Both parts would have those of a small integer.</summary>
    private static ValueColumn Narrowed(ValueColumn column, int[] rows)
    {
        double[] known = [.. rows.Select(row => column.Numbers.ElementAtOrDefault(row)).Where(double.IsFinite)];
        double[] distinct = [.. known.Distinct().Order()];
        if (column.Kind == ColumnKind.Category || distinct.Length < FewestToNarrow)
        {
            return column;
        }

        double[] numbers = [.. column.Numbers];
        Array.ForEach(rows, row => numbers[row] = Math.Clamp(numbers[row], distinct[1], distinct[^2]));
        return column with { Numbers = numbers };
    }

    private static ValueColumn Blanked(ValueColumn column, Random random) =>
        column with
        {
            Numbers = Array.ConvertAll(column.Numbers, value => random.NextDouble() < ShareOfBlanks ? double.NaN : value),
        };

    public static TableValue Take(TableValue table, int[] rows)
    {
        var columns = table.Columns.Select(column => column with { Numbers = Cells(column.Numbers), Texts = Cells(column.Texts) });
        return new TableValue(rows.Length, [.. columns]);

        T[] Cells<T>(T[] all) => all is [] ? all : Array.ConvertAll(rows, row => all[row]);
    }
}
