using DemoFl.Consent;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The keys by which a stored approval lists the findings that it covers. They read as sentences, but owners are not shown them.
/// Changing one would void stored approvals, or let them cover more.
/// </summary>
internal static class DisclosureKeys
{
    public const string TooLarge = "There are too many groups and columns to check what the answers reveal about single rows.";

    /// <summary>Not a finding: the request has mentioned cohort flows. A site withholds them under an approval without this key.</summary>
    public const string CohortFlows = "The conditions of each filter are counted.";

    public static bool MentionsFlows(Ask? plan) => plan?.Disclosures?.Contains(CohortFlows) == true;

    public static string CloseFlows(int row) => $"The counts of the filters' conditions set apart the person of row {row}.";

    public static string Combined(DisclosureFinding found, string unit) =>
        $"{Listed(found.Sources)} {(found.Sources is [_] ? "reveals" : "together reveal")} "
        + $"{Listed(found.Columns)} of {found.Persons} of your {unit}.";

    public static string CloseGroups(DisclosureFinding found, string unit) =>
        $"{Listed(found.Sources)} {(found.Sources is [_] ? "has" : "have")} groups that differ by as few as "
        + $"{found.Persons} of your {unit}. That reveals the totals of {Listed(found.Columns)} over them.";

    public static string Alone(DisclosureFinding found, string unit) =>
        $"{Listed(found.Sources)} singles out {found.Persons} of your {unit}. That reveals their {Listed(found.Columns)}, "
        + "unless other sites have similar rows or a rare category is merged.";

    /// <summary>A person's own value. The column's digest ties the row's number to one version of the table.</summary>
    public static string Value(int row, string column, ulong digest) => $"The {column} ({digest:x}) of row {row}.";

    /// <summary>A total over exactly these few persons. One over some of them would reveal more.</summary>
    public static string Total(int[] rows, string column, ulong digest) =>
        $"The total of {column} ({digest:x}) over the rows {string.Join(',', rows.Order())}.";

    /// <summary>Figures of exactly these rows, to which too few other sites add.</summary>
    public static string OwnFigures(int[] rows, string column, ulong digest) =>
        $"Your site's figures of {column} ({digest:x}) over the rows {Ask.IdOf(string.Join(',', rows.Order()))}.";

    /// <summary>
    /// A person whom the counts of any filters set apart among this many. Each further filter lowers that number a little, so only its
    /// power of two counts.
    /// </summary>
    public static string Counted(int row, int among, ulong digest) => $"A count ({digest:x}) of 2^{int.Log2(among)} with row {row}.";

    /// <summary>A finding about an expression, in any question.</summary>
    public static string Expression(FindingKind kind, string key, IEnumerable<ulong> digests, int persons, int[] rows) =>
        $"{kind} of {Ask.IdOf($"{key} {string.Join(',', digests)}")} for {persons} persons, in the rows [{string.Join(',', rows)}].";

    public static string Source(string question, bool isEarlier) => $"{(isEarlier ? "the earlier answer to " : "")}'{question}'";

    public static string RandomIntercept(string question) =>
        $"'{question}' has a random intercept. That reveals a group's totals if no other group has as many rows.";

    public static string FittedModel(string question) =>
        $"'{question}' validates a fitted model, whose scores were not tested. Approve it only if you trust its source.";

    public static string SiteTotals(string question, string[] others) =>
        $"'{question}' differs from {string.Join(", ", others)} by your site alone; together they can reveal your site's own figures.";

    public static string ChangedSites(string[] sites, string[] exposed) =>
        $"The sites {string.Join(", ", sites.Order(StringComparer.Ordinal))} differ from an earlier job's "
        + $"by {string.Join(", ", exposed.Order(StringComparer.Ordinal))}.";

    public static string CloseCohort(string question, string earlier) => $"The cohort of '{question}' is close to that of {earlier}.";

    public static string OwnEstimate(string question) => $"'{question}' can be your site's own estimate.";

    public static string Undetermined(Exception cause) => $"This could not be determined: {cause.Message.ReplaceLineEndings(" ")}";

    private static string Listed(string[] items) => items is [_, .., var last] ? $"{string.Join(", ", items[..^1])} and {last}" : items[0];
}
