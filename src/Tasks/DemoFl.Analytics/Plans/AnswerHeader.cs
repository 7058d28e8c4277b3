namespace DemoFl.Analytics.Plans;

/// <summary>The reasons for which a site withholds its answer to one question.</summary>
internal enum SiteFault
{
    Unfit,
    Refused,
    Unapproved,
}

/// <summary>
/// The first words of every answer to a plan's round: one per site, or one for all if the plan names no sites. In the roll call a site
/// writes its position among the round's parties there. Later it writes zero, or else its fault.
/// </summary>
internal static class AnswerHeader
{
    /// <summary>Each fault has a counter of its own, since parties without names share a word.</summary>
    private const int CounterBits = 20;

    public static int LengthOf(StudyPlan plan) => Math.Max(1, plan.Sites.Length);

    /// <summary>The words of a roll call, in which a project's sites also name the differences to be counted.</summary>
    public static int RollCallOf(StudyPlan plan) => LengthOf(plan) + (plan.Project is null ? 0 : PooledDifferences.Words);

    public static long WordOf(SiteFault fault) => 1L << (CounterBits * (int)fault);

    /// <summary>The faults in a summed header, as a clause; null if there are none.</summary>
    public static string? FailureIn(StudyPlan plan, long[] sum)
    {
        List<string> clauses = [];
        foreach (var fault in Enum.GetValues<SiteFault>())
        {
            var faulty = Enumerable.Range(0, LengthOf(plan)).Where(site => HasFault(sum[site], fault));
            string[] sites = [.. faulty.Select(site => plan.Sites.ElementAtOrDefault(site) ?? "a site")];
            if (sites is not [])
            {
                clauses.Add($"at {string.Join(", ", sites)}, {TextOf(fault)}");
            }
        }

        return clauses is [] ? null : string.Join("; ", clauses);
    }

    private static bool HasFault(long word, SiteFault fault) => (word / WordOf(fault)) % (1 << CounterBits) != 0;

    private static string TextOf(SiteFault fault) =>
        fault switch
        {
            SiteFault.Unfit => "the table cannot be read or does not fit the schema, for example because of an undeclared code such as "
                + "-999 (the node's output names the column and the fix)",
            SiteFault.Refused => "the values do not suit the question, such as an event other than 0 and 1 or a negative time "
                + "(the node's output has the reason)",
            _ => "the table has changed, or the approval was revoked or no longer covers the answer (submit the plan again)",
        };
}
