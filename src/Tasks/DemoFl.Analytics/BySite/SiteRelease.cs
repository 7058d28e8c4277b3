using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.BySite;

/// <summary>A site's answer to the request for its own figures. The numbers are sent.</summary>
internal enum SiteConsent
{
    /// <summary>The node cannot tie its figures to the pooled ones, as after a restart or a change of its data.</summary>
    Unable = 0,
    Given = 1,
    Pending = 2,
    Denied = 3,
}

/// <summary>A site's name as it states it, and its answer.</summary>
internal sealed record SiteReply(string Name, SiteConsent Consent);

/// <summary>
/// The state of the two rounds that follow a complete pooled result: one for the owners' consent, and one for the figures of single
/// sites. A task stores it as JSON in its own state. The job succeeds without either round.
/// </summary>
/// <param name="Replies">By place; empty before the first round.</param>
/// <param name="Sums">By sheet and group, with none for a withheld group; empty before the second round.</param>
internal sealed record SiteRelease(SiteReply[] Replies, long[][][] Sums)
{
    /// <summary>The name of the job key and of the policy key.</summary>
    public const string Key = "by-site";

    /// <summary>The longest answer in 64-bit words, which the job must allow.</summary>
    public const int MaxWords = 1 << 18;

    /// <summary>The time for which a complete result waits for a site that has gone.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static SiteRelease Asked { get; } = new([], []);

    [JsonIgnore]
    public bool HasConsent => Replies is not [] && Array.TrueForAll(Replies, reply => reply.Consent == SiteConsent.Given);

    /// <summary>The length of the next round's answers; 0 if no round is left.</summary>
    public int NextLength(int sites, SiteSheet[] sheets)
    {
        var places = new SitePlaces(sites);
        if (sheets is [] || Sums is not [] || places.LengthOf(sheets) > MaxWords)
        {
            return 0;
        }

        if (Replies is [])
        {
            return places.ConsentLength;
        }

        return HasConsent ? (int)places.LengthOf(sheets) : 0;
    }

    /// <summary>The next round, or else the end.</summary>
    /// <param name="subject">The name in the task's round requests.</param>
    /// <param name="state">The task's state, which holds this one.</param>
    /// <param name="parties">The ids of the pooled rounds' parties, sorted.</param>
    /// <param name="sheets">The figures.</param>
    /// <param name="end">The outcome of the pooled rounds.</param>
    public NextStep Next(string subject, SubjectState state, string[] parties, SiteSheet[] sheets, NextStep.End end)
    {
        int length = NextLength(parties.Length, sheets);
        if (length == 0)
        {
            return end;
        }

        return Optional(QueryLevels.Question(subject, state, length, parties), end);
    }

    /// <summary>A round after a complete result, without which the job ends all the same.</summary>
    public static NextStep Optional(SubjectQuestion question, NextStep.End end) =>
        new NextStep.Ask(question with { IfSkipped = end, Without = new Abandonment(Patience, end) });

    /// <summary>The state after that round. Random words are not kept.</summary>
    public SiteRelease After(SiteSheet[] sheets, long[] sum)
    {
        if (Replies is [])
        {
            return this with { Replies = SitePlaces.ReadConsents(sum) };
        }

        var places = new SitePlaces(Replies.Length);
        int end = 0;
        return this with { Sums = Array.ConvertAll(sheets, sheet => Array.ConvertAll(sheet.AllGroups, Take)) };

        long[] Take(FigureGroup group)
        {
            int start = end;
            end += (int)places.LengthOf(group);
            return sum[start] == 0 ? sum[start..end] : [];
        }
    }
}
