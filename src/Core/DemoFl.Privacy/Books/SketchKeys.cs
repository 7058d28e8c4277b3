namespace DemoFl.Privacy;

/// <summary>
/// The keys of the sketches in <see cref="ExactAnswers"/>. Only sketches with equal keys are compared. A column's plain name stands for
/// its values in all rows; control characters keep the other keys apart from names.
/// </summary>
internal static class SketchKeys
{
    /// <summary>The indices of the rows in a subset.</summary>
    public const string Rows = "";

    /// <summary>A column's values in a subset.</summary>
    public static string Subset(string column) => $"\0{column}";

    /// <summary>The indices of a subset's rows that have a value, in the version of the column with this digest.</summary>
    public static string Positions(string column, ulong digest) => $"\u0001{digest:x16}{column}";

    /// <summary>A schema field's values as training reads them: in single precision.</summary>
    public static string Feature(string field) => $"\u0002{string.Concat(field.ToUpperInvariant().Where(char.IsLetterOrDigit))}";

    /// <summary>The file's column that a key refers to; null for the rows and for a feature.</summary>
    public static string? ColumnOf(string key) =>
        key switch
        {
            Rows or ['\u0002', ..] => null,
            ['\0', .. var column] => column,
            ['\u0003', .. var ofRows] => ColumnOf(ofRows),
            _ => SupersededBy(key).FirstOrDefault(key),
        };

    /// <summary>Another key's values with one entry for each person. Only a table that repeats persons has it.</summary>
    public static string ByPerson(string key) => $"\u0003{key}";

    public static bool IsByPerson(string key) => key.StartsWith('\u0003');

    public static bool IsFeature(string key) => key is ['\u0002', ..] or ['\u0003', '\u0002', ..];

    /// <summary>The keys that a shared key makes redundant: different rows can have nearly the same values, but not positions.</summary>
    public static string[] SupersededBy(string key)
    {
        // A key of Positions has its marker and 16 hexadecimal digits before the column.
        const int PrefixLength = 17;
        if (key is not ['\u0001', ..] || key.Length <= PrefixLength)
        {
            return [];
        }

        string column = key[PrefixLength..];
        return [column, Subset(column)];
    }
}
