using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Finds the categories with too few persons at all parties together, and gives their inputs the scale 0. The gradient of such an input
/// would reveal those persons' outcomes. The scales are part of the model, so predictions treat the categories alike.
/// </summary>
/// <remarks>
/// Leaving an input out does not suffice: the intercept's gradient less those of the other categories is the same figure. So the
/// categories without an input must have enough persons together, and otherwise the most frequent one joins them as the reference.
/// </remarks>
internal sealed class CategoryScreen
{
    private const int MaxNotes = 10;

    /// <summary>The answer ends with the bits of an owner's m, if that is above the default.</summary>
    private const int MinRowsBits = 31;

    private readonly List<Factor> _factors = [];

    public CategoryScreen(TableTask task)
    {
        foreach (var inputs in task.Inputs.All.Index().GroupBy(input => input.Item.Field, input => input.Index))
        {
            var field = task.Schema.Fields[inputs.Key];
            int first = inputs.First();
            if (field.HasLevels)
            {
                _factors.Add(new(field.Type == FieldType.YesNo ? Coding.YesNo : Coding.OneHot, field, field.Name, first, field.Levels));
            }

            foreach (var part in field.Type == FieldType.Date ? field.Parts : [])
            {
                if (part != DatePart.Day)
                {
                    string name = $"{field.Name} {part.ToString().ToLowerInvariant()}";
                    _factors.Add(new(Coding.OneHot, field, name, first, DateLevels.Of(part)));
                }

                first += Math.Max(1, DateLevels.Of(part).Length);
            }

            if (field.Indicator)
            {
                _factors.Add(new(Coding.Indicator, field, $"{field.Name} missing", inputs.Last(), ["present"]));
            }
        }

        Length = _factors is [] ? 0 : _factors.Sum(factor => factor.Words) + MinRowsBits;
    }

    private enum Coding
    {
        OneHot,
        YesNo,
        Indicator,
    }

    /// <summary>The answer length in 64-bit words; 0 for a task without categories.</summary>
    public int Length { get; }

    /// <summary>Writes one party's answer.</summary>
    /// <param name="rows">Its training rows.</param>
    /// <param name="minRows">Its owner's minimum group size m.</param>
    /// <param name="noise">Null for exact counts.</param>
    /// <param name="words">The destination.</param>
    /// <param name="cancellation">Interrupts the counting.</param>
    public void Write(Dataset rows, int minRows, CountNoise? noise, Span<long> words, CancellationToken cancellation)
    {
        foreach (var factor in _factors)
        {
            cancellation.ThrowIfCancellationRequested();
            int[] cells = [.. Enumerable.Range(0, rows.Count).Select(row => factor.CellOf(rows.FeaturesOf(row)))];
            long[] counts = PersonsIn(cells, factor.Cells, rows.Persons, minRows);

            // Any changed count redraws the noise of all, or else two jobs would show the category of a patient who came or left.
            // Another order of the categories redraws none.
            ulong version = counts.Order().Aggregate(HashOf(factor.Name), (hash, count) => Mixing.Of(hash + (ulong)count));
            foreach (var (cell, count) in counts.Index())
            {
                words[cell] = count + (noise?.Of(version, HashOf(factor.LabelOf(cell)), (ulong)count) ?? 0);
                words[factor.Cells + cell] = SecureOr(count >= minRows);
            }

            words[factor.Words - 1] = SecureOr(cells.Contains(factor.Missing));
            words = words[factor.Words..];
        }

        for (int bit = 0; bit < words.Length; bit++)
        {
            words[bit] = SecureOr(minRows > SmallestCount.Usual && (minRows & (1 << bit)) != 0);
        }
    }

    /// <summary>Changes the model's preprocessing layer, and returns a note for each column that it concerns.</summary>
    public List<Diagnostic> Apply(ReadOnlySpan<long> sum, SmallestCount least, Span<float> layer)
    {
        PreparationLayer.Split(layer, out _, out var scales, out var fills, out _);
        int raised = RaisedMinRows(sum[_factors.Sum(factor => factor.Words)..]);
        least = raised > 0 ? new SmallestCount(raised, least.Parties) : least;
        List<Diagnostic> notes = [];
        foreach (var factor in _factors)
        {
            var counts = new PooledCounts(sum[..factor.Words].ToArray(), factor.Cells, least, isRaised: raised > 0);
            sum = sum[factor.Words..];
            var note = factor.Coding == Coding.OneHot ? Merge(factor, counts, scales) : ScreenBinary(factor, counts, scales, fills);
            if (note is not null)
            {
                notes.Add(note);
            }
        }

        if (notes.Count <= MaxNotes)
        {
            return notes;
        }

        string others = TablePreparation.Names([.. notes.Skip(MaxNotes).Select(note => note.Subject)]);
        return [.. notes.Take(MaxNotes), TrainingCodes.RareCategoriesMerged.Of($"rare categories are also merged or ignored in {others}")];
    }

    /// <summary>The bitwise OR of every m above the default, which is at least the highest and less than twice that; 0 for none.</summary>
    private static int RaisedMinRows(ReadOnlySpan<long> bits)
    {
        int minRows = 0;
        for (int bit = 0; bit < bits.Length; bit++)
        {
            if (bits[bit] != 0)
            {
                minRows |= 1 << bit;
            }
        }

        return minRows;
    }

    private static Diagnostic? Merge(Factor factor, PooledCounts counts, Span<float> scales)
    {
        // An imputed value has the input of the mode. Other missing values have none, like the categories that are left out.
        bool isImputed = factor.Field is { Type: FieldType.Category, Fill: FillIn.MostFrequent };
        int[] cells = [.. Enumerable.Range(0, isImputed ? factor.Missing : factor.Cells)];
        List<int> merged = [.. cells.Where(counts.IsRare)];
        if (merged is [])
        {
            return null;
        }

        int[] frequent = [.. Enumerable.Range(0, factor.Missing).Where(counts.IsFrequent)];
        if (!isImputed && !factor.Field.Indicator && counts.IsFrequent(factor.Missing))
        {
            merged.Add(factor.Missing);
        }
        else if (frequent is not [] && !counts.AreFrequentTogether(merged))
        {
            merged.Add(frequent.MaxBy(counts.CountOf));
        }

        foreach (int cell in merged.Where(cell => cell != factor.Missing))
        {
            scales[factor.First + cell] = 0;
        }

        if (!scales.Slice(factor.First, factor.Missing).ContainsAnyExcept(0f))
        {
            return Ignored(factor);
        }

        string rare = TablePreparation.Names([.. merged.Where(counts.IsRare).Select(factor.LabelOf)]);
        string outcome = counts.IsRare(merged[^1]) ? "as one category" : $"like '{factor.LabelOf(merged[^1])}'";
        return Note(factor, $"too few persons have {rare} in '{factor.Name}', so the model treats these rows {outcome}");
    }

    /// <summary>Screens a yes-or-no column or an indicator of blanks. Its one input is left out if either value is rare.</summary>
    private static Diagnostic? ScreenBinary(Factor factor, PooledCounts counts, Span<float> scales, Span<float> fills)
    {
        if (counts.IsRare(0) || counts.IsRare(1))
        {
            scales[factor.First] = 0;
            return Ignored(factor);
        }

        // The mean would be a third value, which only the few rows without one have.
        float mode = MathF.Round(fills[factor.First]);
        if (!counts.IsRare(factor.Missing) || mode == fills[factor.First])
        {
            return null;
        }

        fills[factor.First] = mode;
        return Note(factor, $"too few persons lack '{factor.Name}', so the model treats these rows like '{factor.LabelOf((int)mode)}'");
    }

    private static Diagnostic Ignored(Factor factor) =>
        Note(factor, $"the model ignores '{factor.Name}', which lacks two categories with enough persons");

    private static Diagnostic Note(Factor factor, string text) =>
        TrainingCodes.RareCategoriesMerged.Of(factor.Name, $"{text}; level strict keeps training from revealing their outcomes");

    /// <summary>Counts a person in only one of the small cells, so that the sum of several such counts is at most their persons.</summary>
    private static long[] PersonsIn(int[] cells, int length, Persons? persons, int minRows)
    {
        long[] counts = new long[length];
        if (persons is null)
        {
            Array.ForEach(cells, cell => counts[cell]++);
            return counts;
        }

        var pairs = cells.Select((cell, row) => (Cell: cell, Person: persons[row])).Distinct().ToList();
        pairs.ForEach(pair => counts[pair.Cell]++);
        var inSmallCells = pairs.FindAll(pair => counts[pair.Cell] < minRows);
        foreach (var (cell, _) in inSmallCells.GroupBy(pair => pair.Person).SelectMany(own => own.Skip(1)))
        {
            counts[cell]--;
        }

        return counts;
    }

    /// <summary>A random word for true. The sum reveals whether any party has sent one, but not how many.</summary>
    private static long SecureOr(bool value) => value ? BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) : 0;

    /// <summary>Ignores case and spacing, as the matching of columns and categories does.</summary>
    private static ulong HashOf(string name)
    {
        string letters = string.Concat(name.ToUpperInvariant().Where(letter => !char.IsWhiteSpace(letter) && letter != '_'));
        return BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(letters)));
    }

    /// <summary>A division of the rows into cells: one for each label, and a last one for missing values.</summary>
    /// <param name="Coding">How the inputs tell the cell.</param>
    /// <param name="Field">The column.</param>
    /// <param name="Name">The column's name, or that of the part of it.</param>
    /// <param name="First">The index of its first input.</param>
    /// <param name="Labels">The categories.</param>
    private sealed record Factor(Coding Coding, SchemaField Field, string Name, int First, ImmutableArray<string> Labels)
    {
        public int Missing => Labels.Length;

        public int Cells => Labels.Length + 1;

        /// <summary>Each cell's count, then whether a party alone has enough in each, then whether any value is missing.</summary>
        public int Words => (2 * Cells) + 1;

        public string LabelOf(int cell) => cell == Missing ? "(missing)" : Labels[cell];

        public int CellOf(ReadOnlySpan<float> inputs)
        {
            if (Coding != Coding.OneHot)
            {
                return float.IsNaN(inputs[First]) ? Missing : (int)inputs[First];
            }

            int category = inputs.Slice(First, Labels.Length).IndexOf(1);
            return category < 0 ? Missing : category;
        }
    }

    /// <summary>The sum of the parties' answers about one <see cref="Factor"/>.</summary>
    /// <remarks>Once an owner has raised m, only single counts decide: the others' flags and sums of counts hold for a lower m.</remarks>
    private sealed class PooledCounts(long[] words, int cells, SmallestCount least, bool isRaised)
    {
        public long CountOf(int cell) => words[cell];

        public bool IsFrequent(int cell) => (!isRaised && words[cells + cell] != 0) || least.IsReachedBy(words[cell]);

        /// <summary>An empty category is rare too, so that the model does not show whether somebody has it.</summary>
        public bool IsRare(int cell) => !IsFrequent(cell) && (cell < cells - 1 || words[^1] != 0);

        public bool AreFrequentTogether(List<int> rare) => !isRaised && least.IsReachedBy(rare.Sum(CountOf), rare.Count);
    }
}
