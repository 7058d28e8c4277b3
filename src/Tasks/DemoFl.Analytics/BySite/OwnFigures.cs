using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.BySite;

/// <summary>Shows an owner the figures of their own rows beside the pooled ones.</summary>
internal static class OwnFigures
{
    /// <summary>Keeps the figures beside the disclosure log if there is one, and tells the owner unless they were there.</summary>
    public static void Deliver(RunId run, SiteSheet sheet, OwnSheet own, SiteOwner owner)
    {
        var entry = EntryOf(run, sheet, own);
        if (owner.Book is null || entry.AppendTo(owner.Book()))
        {
            owner.Tell($"{owner.Data}: {entry.Text}. Your own figures stay at this site, unless you consent to {SiteRelease.Key}.");
            Array.ForEach(LinesOf(entry), line => owner.Tell(TextTable.Printable(line)));
        }
    }

    /// <summary>Records the groups that are about to leave, and tells the owner why the others do not.</summary>
    public static void NoteSent(RunId run, SiteSheet sheet, OwnSheet own, SiteOwner owner)
    {
        var groups = sheet.AllGroups.Zip(own.AllGroups).ToLookup(group => group.Second.Objection, group => group.First.Name);
        foreach (var names in groups.Where(names => names.Key is not null))
        {
            string text = $"in '{own.Question}', your figures of {Prose.List(names)} are withheld: {names.Key}";
            DiagnosticSink.Report(StudyCodes.OwnFiguresWithheld.Of($"{own.Question}: {names.First()}", text).Within(owner.Data));
        }

        if (owner.Book is not null && groups.Contains(null))
        {
            (EntryOf(run, sheet, own) with { Sent = [.. groups[null]] }).AppendTo(owner.Book());
        }
    }

    /// <summary>A sentence on whether the figures have left the site.</summary>
    public static string FateOf(OwnValidation entry) =>
        entry.Sent is { } sent ? $"Sent with your consent: {Prose.List(sent)}." : "These figures have not left this site.";

    /// <summary>The figures as a table, indented.</summary>
    public static string[] LinesOf(OwnValidation validation)
    {
        string[][] cells = [.. CellsOf(validation)];
        var table = new TextTable(cells[0]);
        Array.ForEach(cells[1..], row => table.Add(row));
        using var text = new StringWriter();
        table.Write(text);
        return [.. text.ToString().Split(text.NewLine, StringSplitOptions.RemoveEmptyEntries).Select(line => $"      {line}")];
    }

    /// <summary>The table's headings, and then its rows.</summary>
    public static IEnumerable<string[]> CellsOf(OwnValidation validation)
    {
        yield return ["measure", $"your {validation.Rows:N0} rows", "95 % CI", "all sites"];
        foreach (var (measure, own, low, high, pooled) in validation.Figures)
        {
            yield return [measure, Text(own), low is null ? "" : $"{Text(low)} to {Text(high)}", Text(pooled)];
        }

        static string Text(double? value) => value is null ? "undefined" : ResultTable.TextOf(value);
    }

    private static OwnValidation EntryOf(RunId run, SiteSheet sheet, OwnSheet own)
    {
        var figures = sheet.Groups.SelectMany(group => group.Pooled).Zip(own.Groups.SelectMany(group => group.Figures), Compared);
        return new OwnValidation($"{run}", own.Question, own.Rows, [.. figures]);

        static OwnFigure Compared(Measure pooled, Measure site) =>
            new(pooled.Name, Known(site.Value), Known(site.Low), Known(site.High), Known(pooled.Value));

        static double? Known(double value) => double.IsFinite(value) ? value : null;
    }
}
