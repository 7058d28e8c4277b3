using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>Shortens a waiting request for a job or for code to what differs from the last one of its kind that the owner has approved.</summary>
internal static class RepeatedRequest
{
    private const string NoLonger = "No longer: ";

    /// <summary>A decision never goes without these lines.</summary>
    private static readonly string[] AlwaysShown = ["Risk", "From", "Finding"];

    /// <summary>The approved request that this one repeats, or null.</summary>
    /// <param name="shown">Any request.</param>
    /// <param name="all">The requests of all places, in each the oldest first.</param>
    public static ShownRequest? EarlierOf(ShownRequest shown, ShownRequest[] all)
    {
        if (!shown.IsPending || shown.Request.Kind is not (RequestKind.Job or RequestKind.Code))
        {
            return null;
        }

        var approved = all.Where(other => other.Place.Name == shown.Place.Name && other.Request.State == RequestState.Approved);
        return approved.LastOrDefault(other => IsAlike(other.Request, shown.Request));
    }

    /// <summary>The lines in which a request differs from an earlier one, and a line that points to the rest.</summary>
    public static RequestText Difference(RequestText later, ShownRequest earlier)
    {
        var known = RequestText.Of(earlier.Request);
        var summary = later.Summary.Where(line => AlwaysShown.Contains(line.Label) || !known.Summary.Contains(line));
        var dropped = known.Summary.ExceptBy(later.Summary.Select(line => line.Label), line => line.Label);
        var noLonger = dropped.Select(line => line with { Text = NoLonger + line.Text });
        string name = earlier.Number is { } number ? $"{number}" : earlier.Request.Id;
        var rest = new RequestLine("Rest", $"As in request {name}, which you approved.");

        var headings = later.Details.Concat(known.Details).Select(section => section.Heading).Distinct();
        var sections = headings.Select(heading => new RequestSection(heading, Changes(LinesOf(known, heading), LinesOf(later, heading))));
        var changed = sections.Where(section => section.Lines is not []);
        return new RequestText(later.Risk, [.. summary, .. noLonger, rest], [.. changed]);
    }

    private static bool IsAlike(OwnerRequest one, OwnerRequest other)
    {
        bool isSameWork = one.Job?.Task == other.Job?.Task && one.Job?.Dataset == other.Job?.Dataset;
        return one.Kind == other.Kind && one.Author == other.Author && isSameWork;
    }

    private static string[] LinesOf(RequestText text, string heading)
    {
        var sections = text.Details.Where(section => section.Heading == heading);
        return [.. sections.SelectMany(section => section.Lines)];
    }

    /// <summary>The order counts, since a line of a schema means something else under another column. So does a term that is gone.</summary>
    private static string[] Changes(string[] before, string[] after)
    {
        var changes = LineDiff.Of(before, after).Where(line => line.Mark is '+' or '-');
        return [.. changes.Select(line => line.Mark == '-' ? NoLonger + line.Text : line.Text)];
    }
}
