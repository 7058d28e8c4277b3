using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>Shortens a waiting request for a job or for code to what differs from a similar one that the owner has approved.</summary>
internal static class RepeatedRequest
{
    private const string NoLonger = "No longer: ";

    /// <summary>A decision never goes without these lines.</summary>
    private static readonly string[] AlwaysShown = ["Risk", "From", "Finding", "Also"];

    /// <summary>The approved request that this one repeats, or null.</summary>
    public static Ask? EarlierOf(ShownRequest shown)
    {
        if (!shown.IsPending || shown.Ask.Kind is not (AskKind.Job or AskKind.Code))
        {
            return null;
        }

        // A job with a finding is not the earlier one again, although its terms may be.
        if (shown.Request.Sections.Any(section => section.Ask.Kind == AskKind.Question))
        {
            return null;
        }

        var decisions = Gate.ReadableDecisions(shown.Place, shown.Ask.Kind).OrderBy(decision => decision.Time);
        var approved = decisions.Where(other => other.State is RequestState.Approved or RequestState.Lapsed).Select(other => other.Ask);
        var newestFirst = approved.Where(other => IsAlike(other, shown.Ask)).Reverse();
        var own = RequestText.Of(shown.Decision);

        // Code is compared with its last version, as its files are. An analyst may alternate between jobs, so the closest one counts.
        return shown.Ask.Job is null ? newestFirst.FirstOrDefault() : newestFirst.MinBy(ChangedLines);

        int ChangedLines(Ask other) => Difference(own, other).Details.Sum(section => section.Lines.Length);
    }

    /// <summary>The lines in which a request's lead differs from an earlier one, and a line that points to the rest.</summary>
    public static RequestText Difference(RequestText later, Ask earlier)
    {
        var known = RequestText.Of(new Decision(earlier, RequestState.Approved, Time: default));
        string[] kept = later.Risk == Risk.High ? [.. AlwaysShown, "Advice"] : AlwaysShown;
        var summary = later.Summary.Where(line => kept.Contains(line.Label) || !known.Summary.Contains(line));
        var dropped = known.Summary.ExceptBy(later.Summary.Select(line => line.Label), line => line.Label);
        var noLonger = dropped.Select(line => line with { Text = NoLonger + line.Text });
        var rest = new RequestLine("Rest", RequestWords.Plain($"Unchanged since you approved {earlier.Title}."));

        List<RequestSection> sections = [];
        foreach (string heading in later.Details.Concat(known.Details).Select(section => section.Heading).Distinct())
        {
            // A finding moves between the details and the first screen when a worse one comes or goes.
            string[] after = LinesOf(later, heading);
            var moved = later.Summary.Select(line => line.Text).Except(after).ToHashSet();
            string[] before = Array.FindAll(LinesOf(known, heading), line => !moved.Contains(line));

            // A request for code has its schema in many lines, each of which means little without the others.
            string[] lines = Changes(before, after, withContext: earlier.Job is null);
            if (lines is not [])
            {
                sections.Add(new RequestSection(heading, lines));
            }
        }

        return new RequestText(later.Risk, [.. summary, .. noLonger, rest], [.. sections]);
    }

    /// <summary>The difference, whose details continue with the whole request, for a page that shows details only on demand.</summary>
    public static RequestText WithWhole(ShownRequest shown)
    {
        if (shown.LeadsDifference is not { } own)
        {
            return shown.Text;
        }

        var whole = RequestText.Of(shown.Request);
        var changed = own.Details.Select(section => section with { Heading = $"Changed: {section.Heading}" });
        var firstScreen = new RequestSection("The whole request", whole.LinesBeyond([]));
        var difference = WholeRequest.Around(shown.Request, own) with { Details = [.. changed, firstScreen, .. whole.Details] };
        return FirstScreen.Fit(difference, shown.Heading);
    }

    private static bool IsAlike(Ask one, Ask other)
    {
        bool isSameWork = one.Job?.Task == other.Job?.Task && one.Job?.Dataset == other.Job?.Dataset;
        return one.Kind == other.Kind && one.Author == other.Author && isSameWork;
    }

    private static string[] LinesOf(RequestText text, string heading)
    {
        var sections = text.Details.Where(section => section.Heading == heading);
        return [.. sections.SelectMany(section => section.Lines)];
    }

    /// <summary>The order of the lines counts, and so does a term that is gone.</summary>
    private static string[] Changes(string[] before, string[] after, bool withContext)
    {
        if (before.SequenceEqual(after))
        {
            return [];
        }

        var shown = LineDiff.Align(before, after).Where(line => withContext || line.Mark is '+' or '-');
        return [.. shown.Select(line => line.Mark == '-' ? NoLonger + line.Text : line.Text)];
    }
}
