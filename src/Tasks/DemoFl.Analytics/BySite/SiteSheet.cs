using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.BySite;

/// <summary>The figures that each site computes on its own rows, with their pooled values. It follows from the published sums.</summary>
/// <param name="Title">The caption of the table of sites.</param>
/// <param name="Rows">The rows of all sites.</param>
/// <param name="Groups">The figures. Those of events come last.</param>
internal sealed record SiteSheet(string Title, long Rows, FigureGroup[] Groups)
{
    /// <summary>Whether the printed table has a column for each site, and not a row.</summary>
    public bool HasSiteColumns { get; init; }

    /// <summary>The forest plot; null for none.</summary>
    public SiteForest? Forest { get; init; }

    /// <summary>The sentence for the paragraph of methods, without its full stop.</summary>
    public string Method { get; init; } = "Each site also computed the same figures on its own rows";

    /// <summary>The number of rows, and then <see cref="Groups"/>.</summary>
    public FigureGroup[] AllGroups => [new("n", RowsAsFigures(Rows)), .. Groups];

    public static Measure[] RowsAsFigures(long rows) => [new("n", rows)];
}

/// <summary>Figures that are revealed or withheld together. None may follow from other groups and the pooled result.</summary>
/// <param name="Name">A noun phrase, for messages.</param>
/// <param name="Pooled">The figures of all sites together. Their names are unique in the sheet.</param>
internal sealed record FigureGroup(string Name, Measure[] Pooled)
{
    /// <summary>Whether the one figure is the number of events.</summary>
    public bool IsEvents { get; init; }

    /// <summary>The heading in a forest plot; null for the figures' names.</summary>
    public string? Heading { get; init; }

    /// <summary>The printed lines. By default each figure has one, with its interval.</summary>
    public FigureLine[] Lines { get; init; } = [.. Pooled.Select(LineOf)];

    public static string TextOf(Measure figure)
    {
        if (double.IsNaN(figure.Value))
        {
            return "undefined";
        }

        bool isCount = double.IsInteger(figure.Value) && Math.Abs(figure.Value) <= int.MaxValue;
        string value = isCount ? ResultTable.TextOf((long)figure.Value) : ResultTable.TextOf(figure.Value);
        return figure.Interval is "" ? value : $"{value} ({figure.Interval})";
    }

    private static FigureLine LineOf(Measure pooled, int index) => new(pooled.Name, own => TextOf(own[index]));
}

/// <summary>A heading of the printed table, and the cell for one site's figures of a group.</summary>
internal sealed record FigureLine(string Label, Func<Measure[], string> Cell);

/// <summary>The forest plot of a sheet.</summary>
/// <param name="Axis">The name of the quantity, such as "AUC".</param>
/// <param name="Figures">The names of the figures to draw.</param>
internal sealed record SiteForest(string Axis, string[] Figures)
{
    /// <summary>Whether the figures are logarithms of the quantity.</summary>
    public bool IsRatio { get; init; }

    /// <summary>Sentences beneath the plot.</summary>
    public string[] Caption { get; init; } = [];

    /// <summary>The value of no effect on a linear axis, such as 0.5 for an AUC.</summary>
    public double Origin { get; init; }
}

/// <summary>One site's values of a <see cref="SiteSheet"/>.</summary>
/// <param name="Question">The question in one line, for the owner.</param>
/// <param name="Rows">The site's rows.</param>
/// <param name="Groups">One for each of the sheet's groups.</param>
internal sealed record OwnSheet(string Question, int Rows, OwnGroup[] Groups)
{
    /// <summary>The disclosure rule by which all of it is withheld, as a clause for the owner alone; or null.</summary>
    public string? Objection { get; init; }

    /// <summary>One for each of <see cref="SiteSheet.AllGroups"/>.</summary>
    public OwnGroup[] AllGroups =>
        [new(SiteSheet.RowsAsFigures(Rows), Objection), .. Groups.Select(group => group with { Objection = Objection ?? group.Objection })];
}

/// <param name="Figures">In the order of the pooled ones. NaN is undefined.</param>
/// <param name="Objection">The disclosure rule that they fail on the site's rows, as a clause for the owner alone; or null.</param>
internal sealed record OwnGroup(Measure[] Figures, string? Objection = null);
