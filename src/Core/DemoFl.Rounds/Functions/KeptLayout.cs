using System.Globalization;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// The names and types of columns that stay at each site. A site uploads only the version under which it has stored them. The analyst
/// therefore gets that version only if every site has the columns.
/// </summary>
internal sealed class KeptLayout : ResultLayout
{
    public const string Key = "kept";

    /// <summary>The hexadecimal digits of a version.</summary>
    public const int VersionLength = VersionWords * WordDigits;

    private const string VersionKey = "version";
    private const int VersionWords = 4;
    private const int WordDigits = 8;
    private const int MaxLevels = 1_000;

    /// <param name="example">A table with the columns. Its rows are ignored.</param>
    /// <exception cref="InvalidDataException">No site can keep these columns; the message is for the analyst.</exception>
    public KeptLayout(CallValue? example)
    {
        var table = example as TableValue ?? throw new InvalidDataException("A kept function returns columns by name.");
        Columns = [.. table.Columns.Select(column => new ValueColumn(column.Name, column.Kind) { Levels = column.Levels })];
        if (Columns.Length is 0 or > MaxNames || Columns.DistinctBy(column => column.Name).Count() < Columns.Length)
        {
            throw new InvalidDataException($"A kept function returns from 1 to {MaxNames} columns with different names.");
        }

        Array.ForEach(Columns, RequireValid);
    }

    /// <summary>The columns, without values.</summary>
    public ValueColumn[] Columns { get; }

    public override bool IsReleased => false;

    public override long Numbers => 1;

    public override int Words => VersionWords;

    public override string Description => Abridged(Columns.Select(column => $"{column.Name} ({column.Kind})".ToLowerInvariant()));

    /// <summary>A site's result once it has stored the columns, and also the call's total.</summary>
    public static MapValue ResultFor(string version) => new() { [VersionKey] = new TextValue(version) };

    public static string VersionIn(CallValue result) => CallValue.As<MapValue>(result).Text(VersionKey);

    public override MapValue ToValue() => new() { [Key] = new TableValue(0, Columns) };

    /// <summary>A function's result as the layout's columns, in their order and with their codes of categories.</summary>
    /// <param name="result">The function's result.</param>
    /// <param name="rows">The rows that the function was given.</param>
    /// <exception cref="CallFaultException">It does not fit.</exception>
    public ValueColumn[] ColumnsOf(CallValue? result, int rows)
    {
        string[] found = result is TableValue any ? [.. any.Columns.Select(column => column.Name)] : [];
        string[] names = Array.ConvertAll(Columns, column => column.Name);
        if (result is not TableValue table || !found.Order(StringComparer.Ordinal).SequenceEqual(names.Order(StringComparer.Ordinal)))
        {
            throw Mismatch("the result does not have exactly the expected columns", names, found);
        }

        if (table.Rows != rows)
        {
            string detail = $"the result has {Prose.Count(table.Rows, "row")}, and the table has {rows:N0}";
            throw new CallFaultException(CallFault.BadResult, $"{detail}. Return one value for each row.");
        }

        return Array.ConvertAll(Columns, column => column with { Numbers = ValuesOf(column, table.Columns[found.IndexOf(column.Name)]) });
    }

    public override void Check(CallValue? result, int sites)
    {
        if (result is not MapValue map || map[VersionKey] is not TextValue { Text.Length: VersionLength })
        {
            throw new CallFaultException(CallFault.BadResult, "the columns have not been stored");
        }
    }

    public override void Write(CallValue result, int sites, int place, Span<long> vector)
    {
        foreach (var (index, digits) in VersionIn(result).Chunk(WordDigits).Index())
        {
            vector[index] = long.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }
    }

    public override CallTotal Read(ReadOnlySpan<long> sum, IReadOnlyList<string> sites)
    {
        long[] words = sum[..VersionWords].ToArray();
        if (Array.Exists(words, word => word < 0 || word % sites.Count != 0 || word / sites.Count > uint.MaxValue))
        {
            throw new InvalidDataException("The sites have kept the columns under different versions.");
        }

        return new CallTotal(ResultFor(string.Concat(words.Select(word => $"{word / sites.Count:x8}"))), Imprecise: []);
    }

    private static void RequireValid(ValueColumn column)
    {
        string name = DemoFl.Reporting.TextTable.Printable(column.Name);
        if (!FunctionCall.IsName(column.Name) || !char.IsAsciiLetter(column.Name[0]))
        {
            throw new InvalidDataException($"'{name}' cannot name a kept column. Use a letter, and then letters, digits, _ and dots.");
        }

        bool hasLevels = column.Levels.Length is > 0 and <= MaxLevels && column.Levels.Distinct().Count() == column.Levels.Length;
        if (column.Kind is not (ColumnKind.Number or ColumnKind.Boolean) && !(column.Kind == ColumnKind.Category && hasLevels))
        {
            throw new InvalidDataException(
                $"'{name}' cannot be kept. Return numbers, booleans, or a categorical column with up to {MaxLevels} fixed categories."
            );
        }
    }

    private static double[] ValuesOf(ValueColumn expected, ValueColumn found)
    {
        if (expected.Kind == ColumnKind.Category && found.Kind == ColumnKind.Category)
        {
            return Recoded(expected, found);
        }

        // Numbers never pass for booleans, or such a layout would tell whether all of a site's values are 0 or 1.
        bool isBoolean = found.Kind == ColumnKind.Boolean && Array.TrueForAll(found.Numbers, value => value is 0 or 1 or double.NaN);
        bool fits = expected.Kind switch
        {
            ColumnKind.Boolean => isBoolean,
            ColumnKind.Number => isBoolean || found.Kind == ColumnKind.Number,
            _ => false,
        };
        if (!fits)
        {
            string kinds = $"the type {found.Kind}, and {expected.Kind} is expected".ToLowerInvariant();
            throw new CallFaultException(CallFault.Layout, $"'{expected.Name}' has {kinds}");
        }

        int infinite = found.Numbers.Count(double.IsInfinity);
        return infinite > 0
            ? throw new CallFaultException(CallFault.Infinite, $"'{expected.Name}' is infinite in {Prose.Count(infinite, "row")}")
            : found.Numbers;
    }

    /// <summary>The declared categories are compared, or a layout that leaves one out would tell whether a row has it.</summary>
    private static double[] Recoded(ValueColumn expected, ValueColumn found)
    {
        int[] codes = Array.ConvertAll(found.Levels, level => Array.IndexOf(expected.Levels, level));
        if (codes.Contains(-1) || !Array.TrueForAll(found.Numbers, code => double.IsNaN(code) || IsDeclared(code)))
        {
            throw Mismatch($"'{expected.Name}' has an unexpected category", expected.Levels, found.Levels);
        }

        return Array.ConvertAll(found.Numbers, code => double.IsNaN(code) ? code : codes[(int)code]);

        bool IsDeclared(double code) => double.IsInteger(code) && code >= 0 && code < codes.Length;
    }
}
