using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>The consent to sums over two sites, in which each can subtract its own part and so learns the other's.</summary>
internal static class TwoSites
{
    /// <summary>The name of the job key and of the policy key.</summary>
    public const string Key = "two-sites";

    public const int Count = 2;

    /// <summary>The end of every refusal of such a job.</summary>
    public const string Remedy = $"set `{Key}: true` in the job and in each owner's policy";

    public const string Refusal = $"of two sites, each learns the other's totals; to accept that, {Remedy}";

    /// <summary>The readers of a job that is not private, and of all that an approval of several jobs covers.</summary>
    public const string AllUsers = "The server's users";

    private const int UsualFloor = 3;

    /// <summary>An owner's lowest k-min under this consent. A floor above the usual one was chosen on purpose, and stays.</summary>
    public static int Lowered(int floor) => floor == UsualFloor ? Count : floor;

    /// <summary>Whether the consent is all that a k-min lacks to meet a floor.</summary>
    public static bool WouldAdmit(int kMin, int floor) => kMin == Count && floor == UsualFloor;

    public static RequestFinding Finding { get; } =
        new(
            Risk.Medium,
            "With two sites, the other one can subtract its own part from every total. The rest is yours, and can describe single persons.",
            "Approve only if the other site may know that."
        );

    /// <summary>The first screen of a request whose exact sums may have only two sites.</summary>
    public static RequestSummary AddTo(RequestSummary summary, string readers = AllUsers) =>
        summary with
        {
            Worst = summary.Worst.Risk == Risk.Low ? Finding : summary.Worst,
            Answers = $"The other site learns your site's totals. {readers} get both sites' sum.",
        };
}
