using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Projects;

/// <summary>Describes a project for its owners and its analysts.</summary>
internal static class ProjectWords
{
    /// <summary>The request for a project, without what depends on the owner's table.</summary>
    /// <param name="terms">The project.</param>
    /// <param name="persons">See <see cref="RequestSummary.Persons"/>.</param>
    public static Ask RequestOf(ProjectTerms terms, string persons)
    {
        var scope = terms.Scope;
        string analysts = RequestWords.List(scope.Analysts, words: 3);
        string sites = terms.MinSites == terms.Sites.Length ? $"all {terms.MinSites}" : $"at least {terms.MinSites}";
        string waiting = terms.Schema is null
            ? "Code and changed sites still wait for you, but your node cannot notice changed data."
            : $"{(scope.Risk == Risk.Low ? "Findings" : "Only high risks")}, code, and changed tables or sites still wait for you.";
        string pair = terms.MinSites == TwoSites.Count ? " The other site can compute yours." : "";
        string curves = scope.ExactCurves ? " Its curves show single persons' times of death or other events." : "";
        var summary = new RequestSummary(FindingOf(scope), persons, scope.Columns)
        {
            Answers =
                $"Until {scope.Ends:O}, {analysts} can start {WorkOf(scope)} in {terms.Name} unasked. "
                + $"They and administrators get totals of {sites} sites.{pair}{curves}",
            Also = $"{waiting} You can narrow or end the project at any time.",
        };
        string[] details =
        [
            .. Section("The project's terms:", Terms(terms, scope).Append(Limits(scope))),
            .. Section("What runs without asking you:", Unasked(terms, scope)),
            .. Section("What its code stores at your site:", Stored(scope)),
            .. Section("What still waits for you:", Asked(terms, scope)),
            .. Section("What you trust:", Trusted),
        ];
        return terms.Request with
        {
            Purpose = terms.Purpose,
            Summary = pair is "" ? summary : summary with { Also = $"{TwoSites.Finding.Text} {summary.Also}" },
            Details = details,
        };
    }

    /// <summary>A line for each term but the limits.</summary>
    public static IEnumerable<string> Terms(ProjectTerms terms, ProjectScope scope)
    {
        yield return $"analysts: {NamesOf(scope.Analysts)}";
        yield return $"sites: {string.Join(", ", terms.Sites)}; at least {terms.MinSites} are in every sum";
        if (terms.Dataset is not "")
        {
            yield return $"dataset: {terms.Dataset}";
        }

        yield return terms.Schema is null ? "columns: all of the dataset" : $"columns: {NamesOf(scope.Columns)}";
        yield return $"cohort: {terms.Where ?? "all rows"}";
        yield return $"work: {WorkOf(scope)}";
        yield return $"last day: {scope.Ends:O} (UTC)";
        yield return $"highest risk that passes unasked: {$"{scope.Risk}".ToLowerInvariant()}";
        if (scope.Work.Contains(ProjectWork.Functions))
        {
            yield return $"free numbers and formulas as arguments: {(scope.FreeArguments ? "yes" : "no")}";
        }

        if (terms.Scope.ExactCurves)
        {
            yield return $"survival curves with single events: {(scope.ExactCurves ? "yes" : "no")}";
        }

        if (terms.Scope.HasWorkspace)
        {
            yield return $"stored at your site: up to {Bytes.Show(scope.Workspace)} of files, and {scope.KeptColumns:N0} kept columns";
        }
    }

    public static string Limits(ProjectScope scope) => $"limits over all its jobs: {Counts(scope.Limits, scope)}";

    /// <summary>The lines of <see cref="Terms"/> in which a scope differs from an earlier one.</summary>
    public static IEnumerable<string> ChangedTerms(ProjectTerms terms, ProjectScope before, ProjectScope after) =>
        Terms(terms, after).Except(Terms(terms, before));

    public static IEnumerable<string> ChangedLimits(ProjectScope before, ProjectScope after) =>
        after.Limits.Named().Except(before.Limits.Named()).Select(limit => $"limit on {limit.Noun}: {limit.Count:N0}");

    /// <summary>The changed terms and limits in one line; empty if there are none.</summary>
    public static string Changes(ProjectTerms terms, ProjectScope before, ProjectScope after) =>
        string.Join("; ", ChangedTerms(terms, before, after).Concat(ChangedLimits(before, after)));

    /// <inheritdoc cref="UsableCounts"/>
    public static string Counts(ProjectCounts counts, ProjectScope scope) =>
        string.Join(
            ", ",
            UsableCounts(counts, scope).Select(count => $"{count.Count:N0} {(count.Count == 1 ? count.Noun[..^1] : count.Noun)}")
        );

    /// <summary>The counts that a project's kinds of work can use.</summary>
    public static (string Noun, long Count)[] UsableCounts(ProjectCounts counts, ProjectScope scope)
    {
        bool trains = scope.Work.Contains(ProjectWork.Training);
        bool calls = scope.Work.Contains(ProjectWork.Functions);
        bool[] applies = [true, calls, calls, calls, trains];
        return [.. counts.Named().Where((_, index) => applies[index])];
    }

    public static string[] Section(string heading, IEnumerable<string> lines)
    {
        string[] indented = [.. lines.Select(line => $"  {TextTable.Printable(line)}")];
        return indented is [] ? [] : [heading, .. indented];
    }

    private static string[] Trusted =>
        [
            "The analyst's name is the server's word, so the server's operator could also act within this project.",
            "Whether a question waits for you depends on your rows. It can tell the analyst that one or a few of your persons meet its "
                + "conditions. Each such question counts towards the limit, and you see it as a request.",
            "Your policy still applies. Restoring a backup of the table's folder also restores the counts and your decisions; other "
                + "nodes notice the older counts, but not an older decision.",
        ];

    private static string NamesOf(string[] names) => names is [] ? "none" : string.Join(", ", names);

    private static string WorkOf(ProjectScope scope) =>
        scope.Work is [] ? "nothing" : Prose.List(scope.Work.Select(work => ProjectScope.NameOf(work)));

    private static RequestFinding FindingOf(ProjectScope scope)
    {
        const string Advice = "Approve if a data-use agreement binds these analysts. Otherwise narrow it, or deny and ask for a plan.";
        if (scope.Work.Contains(ProjectWork.Functions))
        {
            return new(
                Risk.High,
                "Reviewed code escapes the rules on small cells. With enough calls, it can single out one person.",
                Advice
            );
        }

        if (scope.Risk == Risk.Medium && scope.Work.Contains(ProjectWork.Studies))
        {
            return new(
                Risk.High,
                "It sets risk: medium. Questions that expose a person with a missing, rare or extreme value then run without asking you.",
                "Narrow it to risk=low, unless these analysts may see individual records."
            );
        }

        if (scope.Work.Contains(ProjectWork.Training) || scope.ExactCurves)
        {
            return new(Risk.Medium, "Answers are exact. A model without noise or an exact curve can expose one person's values.", Advice);
        }

        return new(
            Risk.Low,
            "Answers are exact. Your node tests each question, and asks you first if it finds that a person could be exposed.",
            "Approve if your data may be used for this purpose."
        );
    }

    private static IEnumerable<string> Unasked(ProjectTerms terms, ProjectScope scope)
    {
        if (scope.Work.Contains(ProjectWork.Studies) && terms.Where is not null)
        {
            yield return "Counts of the persons whom the cohort's conditions remove, and of those for whom they are unknown. A "
                + "question's own conditions also apply to the latter.";
        }

        if (scope.Work.Contains(ProjectWork.Studies))
        {
            yield return "Summaries, tables, models and curves. Your node tests each question on your rows and against earlier answers. "
                + "Small cells are suppressed in results, but the server sees them in order to do so.";
            yield return scope.ExactCurves
                ? "Exact survival curves. A step can be one person, and shows their time, event and group, without name or site. Anyone "
                    + "who knows one of those can find them. To be asked first, narrow the project to exact-curves=false."
                : "Survival curves whose steps pool at least min-rows events. The server sees each time in order to pool them, and the "
                    + "median of a large group is one person's time. Two curves together can count a few persons in one step's interval.";
        }

        if (scope.Work.Contains(ProjectWork.Studies) && scope.Risk == Risk.Low)
        {
            yield return "Groups that differ by a few of your persons, if they differ by at least min-rows persons at all sites together. "
                + "The server sees those totals. Questions about persons and columns that you have approved before.";
        }

        if (scope.Work.Contains(ProjectWork.Studies) && scope.Risk == Risk.Medium)
        {
            yield return "Findings of medium risk, which are logged: persons set apart by a missing, rare or extreme value, or by a rare "
                + "combination of values; groups or conditions that differ by two or more persons; counts of a filter's conditions that "
                + "set a person apart; random intercepts for groups of a unique size; single events in a survival curve; figures that "
                + "may be your site's own; questions that one person's value can make fail; and computed columns or supplied models that "
                + "your node cannot fully test.";
            yield return "If the other sites have no similar person, an analyst who knows what sets one apart can compute that person's "
                + "exact values, even from one ordinary model or two tables. With a computed column or a model that is designed for it, "
                + "the analyst can choose the person. To be asked first, narrow the project to risk=low.";
        }

        if (scope.Work.Contains(ProjectWork.Training))
        {
            yield return "Training, trees and the evaluation of models, also without noise. A model can reveal rare categories and "
                + "single persons' outcomes.";
        }

        if (scope.Work.Contains(ProjectWork.Functions))
        {
            yield return "Site functions whose code you have approved, and whose arguments your node checks. Reviewed code escapes the "
                + "rules on small cells.";
            yield return scope.FreeArguments
                ? "They may take any number, coefficient or formula. That can single out one person, for example by moving a threshold."
                : "They may take only fixed choices and plain names.";
        }

        if (scope.Work.Contains(ProjectWork.Functions) && scope.Limits.ReleasedRows > 0)
        {
            string rows = Prose.Count(scope.Limits.ReleasedRows, "row");
            yield return $"Released functions, whose tables leave your site unmasked: {rows} in all.";
        }
    }

    private static IEnumerable<string> Stored(ProjectScope scope)
    {
        if (scope.Workspace > 0)
        {
            yield return "Files, which can hold your patients' data. They are unreviewed input to the project's later code. If your data "
                + "changes, or you revoke code that has written them, they are blocked until you accept or empty them.";
        }

        if (scope.KeptColumns > 0)
        {
            yield return "Kept columns, which the project's studies and training can use. Code can put any value into them, so the "
                + "rules on small cells do not protect them. Such an answer counts towards the limits on calls and numbers.";
        }

        if (scope.HasWorkspace)
        {
            yield return $"Your node sends none of this, shows it to no other project, and removes it {ProjectScope.WorkspaceDays} days "
                + "after the project's end. You can empty it at any time, and withdrawing a column does so too.";
        }
    }

    private static IEnumerable<string> Asked(ProjectTerms terms, ProjectScope scope)
    {
        yield return $"A question of {(scope.Risk == Risk.Low ? "medium or " : "")}high risk, or one that your node cannot test.";
        yield return "Wider terms, a set of sites that could isolate one, and each version of a job's code.";
        yield return terms.Schema is null
            ? "Changed data does not wait: without a schema, your node cannot compare it. The difference between two answers can expose "
                + "a person who was added or corrected in between."
            : "A table that has changed in only a few persons, and code on nearly the same rows as an earlier answer.";
        yield return "The release of your site's own figures, unless your policy sets by-site.";
    }
}
