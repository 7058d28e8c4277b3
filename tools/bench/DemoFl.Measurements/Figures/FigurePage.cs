namespace DemoFl.Measurements.Figures;

/// <summary>
/// docs/reference/benchmark-tables.md, beside the folder of figures. People write it; the numbers of each experiment stand between two
/// marks and are written anew from its data, so
/// that page, figures and data never disagree.
/// </summary>
internal static class FigurePage
{
    /// <summary>Where the page is.</summary>
    public static string PathOf(Workshop workshop) => Path.Combine(workshop.Figures, "..", "reference", "benchmark-tables.md");

    /// <summary>Writes all experiments' numbers as they are now.</summary>
    public static void Refresh(Workshop workshop, IEnumerable<IExperiment> experiments) =>
        File.WriteAllText(PathOf(workshop), experiments.Aggregate(File.ReadAllText(PathOf(workshop)), With));

    /// <summary>The page with an experiment's numbers as they are now.</summary>
    public static string With(string page, IExperiment experiment) => Replace(page, experiment.Name, NumbersOf(experiment));

    /// <summary>The page with the text between an experiment's marks replaced.</summary>
    /// <exception cref="MeasurementException">The page has no such marks.</exception>
    public static string Replace(string page, string experiment, string text)
    {
        string begin = $"<!-- {experiment}: written by scripts/bench figures -->\n";
        string end = $"<!-- end of {experiment} -->";
        int from = page.IndexOf(begin, StringComparison.Ordinal);
        int to = page.IndexOf(end, StringComparison.Ordinal);
        return from >= 0 && to > from
            ? string.Concat(page.AsSpan(0, from + begin.Length), text.TrimEnd() + "\n", page.AsSpan(to))
            : throw new MeasurementException(
                $"The page has no place for the numbers of {experiment}: it needs the lines '{begin.TrimEnd()}' and '{end}'."
            );
    }

    private static string NumbersOf(IExperiment experiment)
    {
        var missing = experiment.Missing();
        string rest = missing.Count == 0 ? "" : $"\n\nNot measured yet: {string.Join("; ", missing)}.";
        return (experiment.Numbers().TrimEnd() + rest).TrimStart();
    }
}
