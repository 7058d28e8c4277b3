using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Finds the curves that can show the time of one person's event: exact ones, and pooled ones with other edges.</summary>
internal static class CurveFindings
{
    /// <param name="name">The question's name.</param>
    /// <param name="study">The question.</param>
    /// <param name="table">The snapshot that it reads.</param>
    /// <param name="source">The dataset.</param>
    public static DisclosureFinding[] Of(string name, Study study, OwnerTable table, OwnerTableSource source)
    {
        if (study is not { Analysis: SurvivalAnalysis or { PoolsSteps: true }, IsStrict: false } || GrantsExactCurves(source))
        {
            return [];
        }

        string[] columns = [.. study.Analysis.Variables.SelectMany(variable => variable.Fields).Select(table.NameOf)];
        var finding = new DisclosureFinding(FindingKind.ExactCurves, [$"'{name}'"], columns);

        // A restricted mean is a sum of exact times. Those of two cohorts can differ by one early event, however many the later ones.
        if (!study.Analysis.PoolsSteps || study.Analysis.Question.Rmean is not null)
        {
            return [finding];
        }

        var others = new EdgeLog(source).OnOtherClocks(LoggedEdges.Of(study, table));
        if (others is [])
        {
            return [];
        }

        string[] sources = [.. finding.Sources, .. others.Select(entry => DisclosureKeys.Source(entry.Question, isEarlier: true))];
        string key = $"The curves of '{name}' have other edges than earlier ones.";
        return [finding with { Kind = FindingKind.OtherEdges, Sources = sources, Key = key }];
    }

    private static bool GrantsExactCurves(OwnerTableSource source) => source.Project?.Scope is { ExactCurves: true };
}
