using System.Reflection;

namespace DemoFl.Market;

/// <summary>
/// The public diabetes dataset: 442 patients, ten baseline variables and disease progression after one year (Efron, Hastie, Johnstone and
/// Tibshirani, "Least Angle Regression", 2004).
/// </summary>
internal static class DiabetesTable
{
    /// <summary>The target column.</summary>
    public const string Target = "progression";

    /// <summary>Writes some of the rows as a CSV file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isWanted">Selects rows by zero-based index.</param>
    /// <param name="isScrambled">Whether to shuffle the targets, which removes all signal.</param>
    public static void Write(string path, Func<int, bool> isWanted, bool isScrambled = false)
    {
        using var text = new StreamReader(Assembly.GetExecutingAssembly().GetManifestResourceStream("diabetes.csv")!);
        string[] lines = [.. text.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.TrimEnd('\r'))];
        string[] rows = [.. lines.Skip(1).Where((_, i) => isWanted(i))];
        if (isScrambled)
        {
            string[] targets = [.. rows.Select(r => r[r.LastIndexOf(',')..])];
            new Random(1).Shuffle(targets);
            rows = [.. rows.Zip(targets, (row, target) => row[..row.LastIndexOf(',')] + target)];
        }

        File.WriteAllLines(path, [lines[0], .. rows]);
    }
}
