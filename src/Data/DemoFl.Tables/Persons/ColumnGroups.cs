using System.Buffers.Text;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>A cell as the search for persons compares it.</summary>
/// <param name="Hash">Of its text; 0 if it is missing.</param>
/// <param name="Number">Its value if it is a plain number; otherwise NaN.</param>
/// <param name="IsWord">Whether it begins with something else than a digit, and is no number.</param>
internal readonly record struct SampledCell(ulong Hash, double Number, bool IsWord)
{
    private const int LongestNumber = 32;

    public bool IsMissing => Hash == 0;

    public static SampledCell Of(TableReader table, int column)
    {
        var cell = table.ProblemOf(column) is null ? table.CellOf(column) : [];
        if (MissingValue.Is(cell))
        {
            return new SampledCell(0, double.NaN, IsWord: false);
        }

        // The table's own parser learns decimal marks from what it reads, which this must not cause.
        Span<byte> text = stackalloc byte[Math.Min(cell.Length, LongestNumber)];
        cell[..text.Length].Replace(text, (byte)',', (byte)'.');
        bool isNumber = Utf8Parser.TryParse(text, out double number, out int used) && used == cell.Length && double.IsFinite(number);
        return new SampledCell(PersonColumn.HashOf(cell), isNumber ? number : double.NaN, !isNumber && !char.IsAsciiDigit((char)cell[0]));
    }
}

/// <summary>How far a table shows that one of its columns identifies persons.</summary>
internal enum PersonEvidence
{
    None,

    /// <summary>The values look like identifiers, and other columns say nothing. That changes no result.</summary>
    Suspected,
    Shown,
}

/// <summary>
/// Tests whether a column's values group rows as persons do: many small groups, within which several other columns are constant. It
/// follows only the first groups, and keeps a few rows of each. Not thread-safe.
/// </summary>
internal sealed partial class ColumnGroups(TableReader table, int column)
{
    private const int MaxGroups = 300;
    private const int MinGroups = 20;
    private const int MinRepeated = 10;

    /// <summary>Fewer values are categories, whatever they look like.</summary>
    private const int MinIdentifiers = 30;

    /// <summary>The largest median size. Larger groups are categories or institutions.</summary>
    private const int MaxRows = 100;

    /// <summary>The differences within groups that chance must predict, before their absence means anything.</summary>
    private const int MinEvidence = 8;

    /// <summary>The share of the predicted differences that a constant column may have, as from typing errors or birthdays.</summary>
    private const double Tolerance = 0.1;

    /// <summary>The same for squared differences.</summary>
    private const double SquaredTolerance = 0.02;

    private readonly Dictionary<ulong, Group> _groups = [];
    private bool _hasDates;

    /// <summary>Whether enough has been seen to say that the column holds no persons.</summary>
    public bool IsRuledOut =>
        _groups.Count == 0 || _hasDates || AreLarge || (SampledRepeats >= MaxGroups && Judge() == PersonEvidence.None);

    public string Name => table.Columns[column];

    /// <summary>Whether the values are hashes, or serial numbers with one initial, or their column's name ends like "_id".</summary>
    public bool LookLikeIdentifiers
    {
        get
        {
            if (_groups.Count < MinIdentifiers || PersonNames.IsOfThings(Name))
            {
                return false;
            }

            string[] texts = [.. _groups.Values.Select(group => group.Text)];
            bool areSerials = texts.All(text => SerialNumber().IsMatch(text) && text[0] == texts[0][0]);
            return areSerials || AreHashes || PersonNames.EndsLikeIdentifier(Name);
        }
    }

    /// <summary>The sampled rows that are not the first of their group.</summary>
    private int SampledRepeats => _groups.Values.Sum(group => group.Sample.Count - 1);

    private bool AreHashes => _groups.Values.All(group => Hash().IsMatch(group.Text));

    private bool AreLarge => 2 * _groups.Values.Count(group => group.Rows > MaxRows) > Math.Max(1, _groups.Count);

    /// <summary>Takes the table's current row.</summary>
    /// <param name="key">The hash of its cell in this column.</param>
    /// <param name="cells">Reads all its cells.</param>
    public void Add(ulong key, Func<SampledCell[]> cells)
    {
        if (!_groups.TryGetValue(key, out var group))
        {
            if (_groups.Count == MaxGroups)
            {
                return;
            }

            group = new Group(table.TextOf(column));
            _hasDates = (_hasDates || _groups.Count == 0) && DateText.Read(group.Text) is not null;
            _groups.Add(key, group);
        }

        group.Rows++;
        if (group.Rows is 1 or 2 or 4 or 16)
        {
            group.Sample.Add(cells());
        }
    }

    public PersonEvidence Judge()
    {
        if (_hasDates || AreLarge || _groups.Count < MinGroups || _groups.Values.Count(group => group.Rows > 1) < MinRepeated)
        {
            return PersonEvidence.None;
        }

        var byNumber = _groups.Values.OrderBy(g => g.Sample[0][column].Number);
        Group[] groups = [.. byNumber.ThenBy(g => g.Text, StringComparer.Ordinal)];
        int width = groups[0].Sample[0].Length;
        var others = Enumerable.Range(0, width).Where(other => other != column);
        bool areIdentifiers = LookLikeIdentifiers;
        if (!areIdentifiers && !others.Any(other => IsConstant(groups, other)))
        {
            return PersonEvidence.None;
        }

        var distinct = others.DistinctBy(other => PatternOf(groups, other));
        var roles = distinct.ToLookup(other => RoleOf(groups, other), other => table.Columns[other]);

        // A postcode has constant columns too. Its rows differ in sex, birth or age, and a person's do not.
        string[] varying = [.. roles[Role.Varying], .. roles[Role.Unrelated]];
        bool isDoubtful = PersonNames.IsOfThings(Name) || roles[Role.Unrelated].Any(PersonNames.IsAge);
        if (isDoubtful && !roles[Role.Constant].Any(PersonNames.IsLifelong))
        {
            return PersonEvidence.None;
        }

        if (PersonNames.IsOfMatchedSets(Name) || varying.Any(PersonNames.IsLifelong))
        {
            return PersonEvidence.None;
        }

        int constant = roles[Role.Constant].Count();
        int steady = roles[Role.Steady].Count();

        // If nothing varies, the rows are mere copies.
        bool areCopies = steady == 0 && varying is [];

        // A serial number stands in for a second attribute, but not for the first, because diagnosis codes look alike. No code is a hash.
        bool isPlausible = areIdentifiers && !isDoubtful;
        bool hasAttributes = constant > 0 && (constant + steady >= 2 || isPlausible);
        if (!areCopies && (hasAttributes || (isPlausible && AreHashes)))
        {
            return PersonEvidence.Shown;
        }

        return isPlausible ? PersonEvidence.Suspected : PersonEvidence.None;
    }

    /// <summary>A serial number with a prefix, such as AB-0042.</summary>
    [GeneratedRegex("^[A-Za-z][A-Za-z0-9_-]*[0-9]{3}$")]
    private static partial Regex SerialNumber();

    /// <summary>A hash or UUID. A time in nanoseconds has 19 digits.</summary>
    [GeneratedRegex("^[0-9A-Fa-f-]{20,}$")]
    private static partial Regex Hash();

    /// <summary>Equal for two columns that divide the sampled rows alike, such as a code and its label. They count as one.</summary>
    private string PatternOf(Group[] groups, int other)
    {
        var values = new Dictionary<ulong, int>();
        var pattern = new List<int>();
        foreach (var cells in groups.SelectMany(group => group.Sample))
        {
            values.TryAdd(cells[other].Hash, values.Count);
            pattern.Add(values[cells[other].Hash]);
        }

        // Attributes that differ for every person, such as a date of birth and an income, divide the rows alike by chance.
        return values.Count >= groups.Length ? table.Columns[other] : string.Join(',', pattern);
    }

    /// <summary>Most columns fail the first test, which is much cheaper than finding their roles.</summary>
    private static bool IsConstant(Group[] groups, int other)
    {
        var within = DifferencesWithin(groups, other);
        return within.Unequal <= Tolerance * within.Pairs && RoleOf(groups, other) == Role.Constant;
    }

    private static Differences DifferencesWithin(Group[] groups, int other)
    {
        var within = new Differences();
        foreach (var group in groups)
        {
            var first = group.Sample[0][other];
            for (int row = 1; row < group.Sample.Count && !first.IsMissing; row++)
            {
                within.Add(first, group.Sample[row][other]);
            }
        }

        return within;
    }

    /// <summary>Compares a column's differences within groups, and between neighbouring groups, with those between any two.</summary>
    private static Role RoleOf(Group[] groups, int other)
    {
        List<SampledCell> firsts = [];
        var within = DifferencesWithin(groups, other);
        var neighbours = new Differences();
        foreach (var sample in groups.Select(group => group.Sample).Where(sample => !sample[0][other].IsMissing))
        {
            neighbours.Add(sample[0][other], firsts.LastOrDefault());
            firsts.Add(sample[0][other]);
        }

        int[] counts = [.. firsts.CountBy(cell => cell.Hash).Select(value => value.Value)];
        double unequal = 1 - counts.Sum(count => Math.Pow((double)count / firsts.Count, 2));
        double mean = firsts.Sum(cell => cell.Number) / firsts.Count;
        double squared = 2 * firsts.Sum(cell => Math.Pow(cell.Number - mean, 2)) / firsts.Count;
        bool isConstant = within.Unequal <= Tolerance * unequal * within.Pairs;
        bool isSteady = within.Squares <= SquaredTolerance * squared * within.Pairs;
        if (!isConstant && !isSteady)
        {
            var role = 2 * within.Squares > squared * within.Pairs ? Role.Unrelated : Role.Varying;
            return within.Unequal >= MinEvidence ? role : Role.Unknown;
        }

        // An age group follows the order of ages, and a code has one description. A person's attributes do neither.
        bool followsOrder = 2 * neighbours.Unequal < unequal * neighbours.Pairs || 2 * neighbours.Squares < squared * neighbours.Pairs;
        bool isLabel = counts.Length == firsts.Count && firsts.TrueForAll(cell => cell.IsWord);
        if (followsOrder || isLabel || unequal * within.Pairs < MinEvidence)
        {
            return isConstant ? Role.Unknown : Role.Varying;
        }

        return isConstant ? Role.Constant : Role.Steady;
    }

    private enum Role
    {
        Unknown,
        Varying,

        /// <summary>A number that varies about as much within groups as between them.</summary>
        Unrelated,

        /// <summary>A number that changes little within a group, such as an adult's weight.</summary>
        Steady,
        Constant,
    }

    private sealed class Differences
    {
        public int Pairs { get; private set; }

        public int Unequal { get; private set; }

        /// <summary>NaN unless all cells are numbers.</summary>
        public double Squares { get; private set; }

        public void Add(SampledCell cell, SampledCell other)
        {
            if (!other.IsMissing)
            {
                Pairs++;
                Unequal += cell.Hash == other.Hash ? 0 : 1;
                Squares += (cell.Number - other.Number) * (cell.Number - other.Number);
            }
        }
    }

    private sealed class Group(string text)
    {
        public string Text => text;

        public int Rows { get; set; }

        public List<SampledCell[]> Sample { get; } = [];
    }
}
