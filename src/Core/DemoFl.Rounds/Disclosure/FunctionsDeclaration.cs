using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

namespace DemoFl.Rounds;

/// <summary>The declaration of jobs that call the analyst's own site functions.</summary>
internal static class FunctionsDeclaration
{
    private const string Unprotected =
        "Small counts are not suppressed, and only declared arguments are checked. With enough calls, the analyst can single out one "
        + "person.";

    public static readonly Declaration Calls = new(FunctionsRun.Task, FunctionsRun.Task, Protection.ByName)
    {
        Title = "Site functions",
        Server =
            "each call's function and arguments; the exact totals of a summed function, and for each array of floats the number of sites "
            + "at which rounding lost precision; each site's table from a released function; and the site and the kind of any fault",
        Parties = "each call's function, arguments and form of the result, and none of its totals",
        Result = "anything that follows from those totals and tables",
        Caveat = $"Each owner approves the code and the job. {Unprotected}",
        Finding = new RequestFinding(
            Risk.High,
            $"The totals over all sites have no noise. {Unprotected}",
            "Approve if you trust the analyst, and the limits on calls and numbers fit the stated purpose."
        ),
        NeedsApproval = true,
        HasFixedLevel = true,
    };

    /// <summary>Whether a node answers these rounds from site functions, and so needs no trainer for the job's code.</summary>
    public static bool CallsFunctions(this Declaration declared) => declared.Task == FunctionsRun.Task;
}
