using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.BySite;

/// <summary>Adds the table of sites and the forest plot to a pooled result, or the reason why it has none.</summary>
internal sealed class SiteReport
{
    /// <summary>No node can have this name.</summary>
    private const string Pooled = "All sites";

    private const string Undefined =
        "A site's figure is undefined if its rows do not determine it, as when it has only one class or group, "
        + "or a term separates its outcomes.";

    private readonly SiteSheet _sheet;

    /// <summary>The sites by name, and then <see cref="Pooled"/>.</summary>
    private readonly string[] _names;

    /// <summary>Each group with the figures of each name. Those of the sites are null if it is withheld.</summary>
    private readonly (FigureGroup Group, Measure[]?[] Figures)[] _groups;

    private SiteReport(SiteSheet sheet, SiteReply[] sites, long[][] sums)
    {
        int[] places = [.. Enumerable.Range(0, sites.Length).OrderBy(place => sites[place].Name, StringComparer.Ordinal)];
        _sheet = sheet;
        _names = [.. places.Select(place => sites[place].Name), Pooled];
        _groups = [.. sheet.AllGroups.Zip(sums, (group, sum) => (group, FiguresOf(group, sum)))];

        Measure[]?[] FiguresOf(FigureGroup group, long[] sum) =>
            [.. places.Select(place => sum is [] ? null : SitePlaces.Read(place, group, sum)), group.Pooled];
    }

    private IEnumerable<Measure> RevealedFigures => _groups.SelectMany(group => group.Figures).SelectMany(own => own ?? []);

    private bool HasUndefined => _sheet.Forest is not null && RevealedFigures.Any(figure => double.IsNaN(figure.Value));

    /// <summary>The result with the revealed figures of one of the sheets.</summary>
    public static TaskResult AddTo(TaskResult result, SiteRelease release, int sites, SiteSheet[] sheets, int index = 0) =>
        ObstacleTo(release, sites, sheets) is { } obstacle
            ? Without(result, obstacle)
            : new SiteReport(sheets[index], release.Replies, release.Sums[index]).AddTo(result);

    /// <summary>The result with a warning that gives the cause and the remedy.</summary>
    public static TaskResult Without(TaskResult result, string obstacle) => With(result, WarningOf(obstacle));

    public static Diagnostic WarningOf(string obstacle) =>
        StudyCodes.SiteFiguresMissing.Of($"There are no figures of single sites: {obstacle}");

    /// <summary>The reason why the rounds have revealed no sheet, with the remedy; null if they were completed.</summary>
    public static string? ObstacleTo(SiteRelease release, int sites, SiteSheet[] sheets)
    {
        if (release.Sums is not [])
        {
            return null;
        }

        if (new SitePlaces(sites).LengthOf(sheets) > SiteRelease.MaxWords)
        {
            return "they are too many for one round; ask for fewer columns or questions";
        }

        if (NamesWith(SiteConsent.Denied) is not "" and var denied)
        {
            return $"{denied} declined; ask the owners for their consent, or leave {SiteRelease.Key} out";
        }

        if (NamesWith(SiteConsent.Pending) is not "" and var pending)
        {
            return $"the consent of {pending} is pending; ask again once each owner has approved the request with `demofl approve`, "
                + $"or has set `{SiteRelease.Key}: true` in the policy";
        }

        return NamesWith(SiteConsent.Unable) is not "" and var unable
            ? $"at {unable}, the node was restarted or the data changed during the job; ask again"
            : "a site did not answer after the pooled rounds; ask again when every node is connected and up to date";

        string NamesWith(SiteConsent consent) =>
            Prose.List(release.Replies.Where(reply => reply.Consent == consent).Select(reply => reply.Name).Order(StringComparer.Ordinal));
    }

    private static TaskResult With(TaskResult result, Diagnostic added) => result with { Diagnostics = [.. result.Diagnostics, added] };

    private TaskResult AddTo(TaskResult result)
    {
        string[] withheld = [.. _groups.Where(group => group.Figures[0] is null).Select(group => group.Group.Name)];
        bool hasNone = withheld.Length == _groups.Length;
        if (withheld is not [])
        {
            string text =
                $"The single sites' figures{(hasNone ? "" : $" of {Prose.List(withheld)}")} are withheld for all sites, because at some "
                + "site they would fail a disclosure rule, such as the minimum count. Only that site's owner is told why.";
            result = With(result, StudyCodes.SiteFiguresWithheld.Of(text));
        }

        if (hasNone)
        {
            return result;
        }

        return result with
        {
            Tables = [.. result.Tables, Table()],
            Shown = [.. result.ShownTables, Printed()],
            Notes = HasUndefined ? [.. result.Notes, Undefined] : result.Notes,
            SiteFigure = _sheet.Forest is { } forest ? Draw(forest) : "",
            Methods = [.. result.Methods, _sheet.Method, "Figures of single sites were released with the consent of all sites"],
        };
    }

    private ResultTable Table()
    {
        List<object?[]> rows = [];
        foreach (var (site, name) in _names.Index())
        {
            foreach (var (group, figures) in _groups)
            {
                var own = figures[site];
                var shown = own ?? group.Pooled.Select(pooled => new Measure(pooled.Name, double.NaN));
                foreach (var figure in shown)
                {
                    rows.Add([name, .. figure.Cells, own is null]);
                }
            }
        }

        return new ResultTable(SiteRelease.Key, _sheet.Title, ["site", .. Measure.Columns, "withheld"], [.. rows]);
    }

    private ResultTable Printed()
    {
        List<string[]> lines = [];
        lines.Add([_sheet.HasSiteColumns ? "variable" : "site", .. _names]);
        foreach (var (group, figures) in _groups[..1].Concat(_groups[1..].OrderByDescending(entry => entry.Group.IsEvents)))
        {
            foreach (var line in group.Lines)
            {
                lines.Add([line.Label, .. figures.Select(own => own is null ? "withheld" : line.Cell(own))]);
            }
        }

        string[][] cells = _sheet.HasSiteColumns ? [.. lines] : Transposed(lines);
        var rows = cells.Skip(1).Select(row => row.ToArray<object?>());
        return new ResultTable(SiteRelease.Key, _sheet.Title, cells[0], [.. rows]);
    }

    private static string[][] Transposed(List<string[]> lines)
    {
        return [.. Enumerable.Range(0, lines[0].Length).Select(ColumnAt)];

        string[] ColumnAt(int index) => [.. lines.Select(line => line[index])];
    }

    private string Draw(SiteForest forest)
    {
        List<ForestLine> lines = [];
        var events = Array.Find(_groups, group => group.Group.IsEvents).Figures;
        foreach (var (group, figures) in _groups.Where(group => group.Figures[0] is not null))
        {
            foreach (var (index, pooled) in group.Pooled.Index().Where(figure => forest.Figures.Contains(figure.Item.Name)))
            {
                ForestLine[] ofSites = [.. figures.Select((own, site) => LineOf(site, own![index]))];
                var test = ForestLine.TestOf("Heterogeneity", ofSites[..^1].Select(line => line.Estimate));
                lines.Add(new ForestLine(ForestLineKind.Heading, group.Heading ?? pooled.Name));
                lines.AddRange([.. ofSites, .. test.Select(line => line with { IsIndented = true })]);
            }
        }

        return new ForestPlot([.. lines], forest.Axis, forest.IsRatio, forest.Origin).ToSvg(forest.Caption);

        ForestLine LineOf(int site, Measure own)
        {
            double low = own.Low - forest.Origin;
            double high = own.High - forest.Origin;
            return new ForestLine(site == _names.Length - 1 ? ForestLineKind.Pooled : ForestLineKind.Estimate, _names[site])
            {
                Estimate = new Coefficient(own.Name, own.Value - forest.Origin, own.Error, double.NaN, double.NaN, low, high),
                Rows = CountIn(_groups[0].Figures[site]),
                Events = CountIn(events?[site]),
                IsIndented = true,
            };
        }

        static long? CountIn(Measure[]? figures) => figures is [{ Value: not double.NaN } count] ? (long)count.Value : null;
    }
}
