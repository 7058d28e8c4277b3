using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary>Extends the text of a request's lead by its other sections, so that the first screen is true of all of them.</summary>
internal static class WholeRequest
{
    private const string OwnFigures = "Your site's own figures leave too, if every owner consents.";
    private const string ReviewOfCode = "which a programmer whom you trust must read. Its approval also holds for later jobs.";
    private const string NoSandbox = "The code has no sandbox, so it can use the network and read your keys.";
    private const string FiguresAdvice = "If you would not publish your site's own figures, deny that section first.";

    /// <param name="request">The request.</param>
    /// <param name="own">The text of its lead, or the difference from an earlier one.</param>
    public static RequestText Around(Request request, RequestText own)
    {
        var lead = request.Lead;
        FiledSection[] others = [.. request.Sections.Except([lead])];
        if (others is [])
        {
            return own;
        }

        // A section that was decided otherwise adds nothing to this decision, and the column of persons reveals nothing.
        var along = Array.FindAll(others, section => section.State == lead.State && section.Ask.Kind != AskKind.Person);
        var whole = own;
        foreach (var section in along)
        {
            whole = Add(whole, section);
        }

        whole = whole.With(new RequestLine("Includes", string.Join(' ', others.Select(SentenceOn))));
        string[] displaced = own.LinesBeyond(whole.Summary);
        List<RequestSection> details = [new($"{NameOf(lead.Ask)} alone", displaced), .. own.Details];
        foreach (var section in others)
        {
            var text = RequestText.Of(section.Decision);
            string alone = $"On the command line, its own ID decides it alone: {section.Ask.Id}";
            string name = NameOf(section.Ask);
            details.Add(new RequestSection(name, [.. text.LinesBeyond(whole.Summary), alone]));
            details.AddRange(text.Details.Select(part => part with { Heading = $"{name}: {Uncapitalised(part.Heading)}" }));
        }

        return whole with
        {
            Details = [.. details.Where(part => part.Lines is not [])],
        };
    }

    /// <summary>A section's name as a heading, without an analyst's words.</summary>
    public static string NameOf(Ask ask) =>
        ask.Kind switch
        {
            AskKind.Figures => "Your site's own figures",
            AskKind.Person => "The column of persons",
            AskKind.Sites => "The changed set of sites",
            _ => $"The {ask.Noun}",
        };

    /// <summary>The sentences that tell an owner what her decision has covered; empty for a request with one section.</summary>
    /// <param name="request">The whole request after the decision.</param>
    /// <param name="state">Its state folder.</param>
    public static IEnumerable<string> Outcomes(Request request, string state)
    {
        foreach (var section in request.Sections is [_] ? [] : request.Sections)
        {
            string name = NameOf(section.Ask);
            string command = $"demofl approve {section.Ask.Id} --state {state}";
            yield return section switch
            {
                { State: RequestState.Withdrawn } => $"{name}: not denied, so another job can ask again. To deny it: {command} --deny",
                { State: RequestState.Pending } => $"{name}: waits for your decision. To read it: {command} --show",
                { State: RequestState.Approved, Ask.Kind: AskKind.Code } => $"{name}: approved, also for later jobs.",
                _ => $"{name}: {ShownRequest.NameOf(section.State)}.",
            };
        }
    }

    private static RequestText Add(RequestText text, FiledSection section)
    {
        var added = RequestText.Of(section.Decision);
        bool isWorse = RankOf(added.Risk) > RankOf(text.Risk);
        if (!isWorse && section.Ask.Kind == AskKind.Code && CodeRequest.LacksSandbox(section.Ask))
        {
            return text.With(new RequestLine("Finding", $"{text.LineOf("Finding").Text} {NoSandbox}"));
        }

        if (isWorse)
        {
            text = text.With(added.LineOf("Finding")).With(added.LineOf("Advice"));
            text = text.With(added.LineOf("Risk")) with { Risk = added.Risk };
        }

        if (section.Ask.Kind != AskKind.Figures)
        {
            return text;
        }

        text = text.With(new RequestLine("Answers", $"{text.LineOf("Answers").Text} {OwnFigures}".Trim()));
        return isWorse ? text.With(new RequestLine("Advice", FiguresAdvice)) : text;
    }

    /// <summary>An answer that could not be tested is worse than a known medium risk.</summary>
    private static int RankOf(Risk risk) => Array.IndexOf([Risk.Low, Risk.Medium, Risk.Unrated, Risk.High], risk);

    private static string SentenceOn(FiledSection section)
    {
        string name = NameOf(section.Ask);
        if (section.State != RequestState.Pending)
        {
            return $"{name} ({ShownRequest.NameOf(section.State)}).";
        }

        if (section.Decision.WasDenied)
        {
            return $"{name} (you denied an earlier version).";
        }

        return section.Ask.Kind switch
        {
            AskKind.Code => $"{(HasEarlierCode(section) ? "Changed" : "New")} code, {ReviewOfCode}",
            AskKind.Person => $"Whether '{RequestWords.Clipped(section.Ask.Terms, words: 2)}' identifies persons (optional).",
            AskKind.Figures => $"{name} (optional).",
            _ => $"{name}.",
        };
    }

    private static bool HasEarlierCode(FiledSection code) =>
        Gate.ReadableDecisions(code.Place, AskKind.Code).Any(other => other.State == RequestState.Approved);

    private static string Uncapitalised(string heading) => heading is "" ? "" : char.ToLowerInvariant(heading[0]) + heading[1..];
}
