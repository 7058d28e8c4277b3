using DemoFl.Privacy;

namespace DemoFl.Rounds;

/// <summary>The declarations of jobs that evaluate the owners' own models.</summary>
internal static class EvaluationDeclarations
{
    /// <summary>The task. Without curves it reveals no more than the evaluation rounds of training.</summary>
    public const string Evaluate = "evaluate";

    /// <summary>The name by which owners allow pooled curves.</summary>
    public const string Curves = "curves";

    private const string Totals = "each model's number of examples, summed loss, accuracy and metrics, and the number of sites with each";

    private const string ChosenModel = "The analyst chooses the models. One that is made to single out an example can reveal its label.";

    private static readonly RequestFinding ChosenModelFinding = new(
        Risk.Medium,
        "Your examples are hidden in totals over all sites, but these have no noise. A model that is made to single out one person "
            + "can reveal their label.",
        "Approve if you trust the source of the models."
    );

    public static readonly Declaration Metrics = new(Evaluate, Evaluate, Protection.ByName)
    {
        Title = "Evaluating your own model",
        Server = Totals,
        Result = $"the pooled loss, accuracy and metrics; {StudyDeclarations.BySite}",
        Caveat = ChosenModel,
        Finding = ChosenModelFinding,
        UsesOwnTrainer = true,
        HasFixedLevel = true,
        IsLogged = true,
    };

    public static readonly Declaration AuditedCurves = new($"{Curves}-audited", Curves, Protection.Audited)
    {
        Title = "Pooled curves of your own model",
        Server =
            $"{Totals}; how many sites have only one class; the exact confusion matrix, cell sizes and numbers of scores below points of a "
            + "grid, which it does not store; and for each class a histogram of the scores without labels, in bins of at least m examples, "
            + "labels and predictions in up to ten groups, sums of ranks and errors, and those of the calibration fits",
        Parties = "the same without what the server does not store; each also computes its own figures",
        Result =
            "the pooled measures, labels and predictions in up to ten groups, and the confusion matrix, as ranges if a cell is small; "
            + StudyDeclarations.BySite,
        Caveat = $"{ChosenModel} Minimum counts refer to examples, and not to persons.",
        Finding = ChosenModelFinding,
        UsesOwnTrainer = true,
        HasFixedLevel = true,
    };

    public static readonly Declaration ApprovedCurves = AuditedCurves with
    {
        Subject = $"{Curves}-strict",
        Protection = Protection.Strict,
        Caveat = $"Each owner approves the job, which is then answered as at level audited. {AuditedCurves.Caveat}",
        NeedsApproval = true,
    };

    public static readonly Declaration[] All = [Metrics, AuditedCurves, ApprovedCurves];
}
