using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// An owner's restrictions on a project. They belong to its name and not to a version, so they list the things that she has removed or
/// lowered: a version that does not ask for a column says nothing about it. A null term is as each version proposes it.
/// </summary>
/// <param name="RemovedAnalysts">The users who may neither submit nor read its jobs.</param>
/// <param name="RemovedWork">The kinds of job that it may not run.</param>
/// <param name="RemovedColumns">The columns that it may not read.</param>
/// <param name="Limits">Her limits, with <see cref="ProjectCounts.Most"/> for each that she has not lowered.</param>
internal sealed record Narrowing(string[] RemovedAnalysts, ProjectWork[] RemovedWork, string[] RemovedColumns, ProjectCounts Limits)
{
    private const long Unlimited = ProjectCounts.Most;

    public static Narrowing None { get; } = new([], [], [], new ProjectCounts(Unlimited, Unlimited, Unlimited, Unlimited, Unlimited));

    public DateOnly? Ends { get; init; }

    /// <summary>The risk that she has set. A medium one also holds for a version whose request has not warned of it.</summary>
    public Risk? Risk { get; init; }

    public long? Workspace { get; init; }

    public int? KeptColumns { get; init; }

    public bool RefusesFreeArguments { get; init; }

    public bool RefusesExactCurves { get; init; }

    /// <summary>The part of a proposed scope that she allows.</summary>
    public ProjectScope AppliedTo(ProjectScope proposed)
    {
        var own = proposed with
        {
            Analysts = [.. proposed.Analysts.Except(RemovedAnalysts)],
            Work = [.. proposed.Work.Except(RemovedWork)],
            Columns = [.. proposed.Columns.Except(RemovedColumns)],
            Ends = Ends ?? proposed.Ends,
            Risk = Risk ?? proposed.Risk,
            FreeArguments = !RefusesFreeArguments,
            Limits = Limits,
            Workspace = Workspace ?? proposed.Workspace,
            KeptColumns = KeptColumns ?? proposed.KeptColumns,
            ExactCurves = !RefusesExactCurves,
        };
        return proposed.Within(own);
    }

    /// <summary>The restrictions after she has changed the scope of one version. A term that she leaves as it was keeps its own.</summary>
    /// <param name="proposed">That version's proposed scope.</param>
    /// <param name="before">The scope that she has seen.</param>
    /// <param name="after">The scope that she has set, within the proposed one.</param>
    public Narrowing Changed(ProjectScope proposed, ProjectScope before, ProjectScope after)
    {
        long questions = Limit(counts => counts.Questions);
        long calls = Limit(counts => counts.Calls);
        long numbers = Limit(counts => counts.Numbers);
        long releasedRows = Limit(counts => counts.ReleasedRows);
        long rounds = Limit(counts => counts.Rounds);
        var limits = new ProjectCounts(questions, calls, numbers, releasedRows, rounds);
        string[] analysts = Removed(RemovedAnalysts, scope => scope.Analysts);
        var work = Removed(RemovedWork, scope => scope.Work);
        string[] columns = Removed(RemovedColumns, scope => scope.Columns);
        return new Narrowing(analysts, work, columns, limits)
        {
            Ends = Bound(Ends, scope => scope.Ends),
            Risk = after.Risk == before.Risk ? Risk : after.Risk,
            Workspace = Bound(Workspace, scope => scope.Workspace),
            KeptColumns = Bound(KeptColumns, scope => scope.KeptColumns),
            RefusesFreeArguments = after.FreeArguments == before.FreeArguments ? RefusesFreeArguments : !after.FreeArguments,
            RefusesExactCurves = after.ExactCurves == before.ExactCurves ? RefusesExactCurves : !after.ExactCurves,
        };

        T[] Removed<T>(T[] earlier, Func<ProjectScope, T[]> term)
        {
            return [.. earlier.Union(term(proposed)).Except(term(after))];
        }

        long Limit(Func<ProjectCounts, long> count) => Bound(count(Limits), scope => count(scope.Limits)) ?? Unlimited;

        T? Bound<T>(T? earlier, Func<ProjectScope, T> term)
            where T : struct, IEquatable<T>
        {
            if (term(after).Equals(term(before)))
            {
                return earlier;
            }

            return term(after).Equals(term(proposed)) ? null : term(after);
        }
    }
}
