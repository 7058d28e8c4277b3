using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// Converts the sums of release 8's questions. Its nodes marked three counts, to say that they knew all rounds. With those marks, the
/// rounds were today's, unless a later correction changes the model's columns or refuses the question.
/// </summary>
internal static class Release8Sums
{
    public const int Revision = 4;

    /// <summary>The flag of the signal about persons that a node of release 4 or earlier left.</summary>
    private const int EarlierNode = 2;

    /// <summary>The position of <see cref="RowCountRound"/>, after the dry run and the test of the minimum count.</summary>
    private const int RowCount = 2;

    /// <summary>The state with today's sums; null if they are those of other rounds.</summary>
    public static StudyState? Convert(StudyState stored)
    {
        try
        {
            bool hadEarlierNode = stored.Sums is [[>= EarlierNode], ..];
            if (hadEarlierNode || WithoutMarks(stored) is not { } sums)
            {
                return null;
            }

            var state = stored with { Sums = sums };
            return IsCorrected(StudyReplay.Run(state)) ? null : state;
        }
        catch (InvalidDataException)
        {
            // A stored sum does not fit today's round.
            return null;
        }
    }

    /// <inheritdoc cref="Convert(StudyState)"/>
    public static PlanState? Convert(PlanState stored)
    {
        List<FinishedQuestion> finished = [];
        foreach (var (planned, question) in stored.Plan.Questions.Zip(stored.Finished))
        {
            var sums = question.Failure is null ? Convert(stored.StateOf(planned, question.Sums))?.Sums : question.Sums;
            if (sums is null)
            {
                return null;
            }

            finished.Add(question with { Sums = sums });
        }

        var open = stored.Current is { } current ? Convert(stored.StateOf(current, stored.Sums))?.Sums : stored.Sums;
        return open is null ? null : stored with { Revision = StudyState.CurrentRevision, Finished = [.. finished], Sums = open };
    }

    /// <summary>Null if a node has left no mark.</summary>
    private static double[][]? WithoutMarks(StudyState stored)
    {
        double[][] sums = [.. stored.Sums];
        if (stored.Question.Task == TargetRegression.Name)
        {
            return WithoutMarkOfMoments(stored, sums);
        }

        if (sums.Length <= RowCount)
        {
            return sums;
        }

        // The count of rows was stored as a negative number if all nodes had marked it.
        if (sums[RowCount] is not [< 0 and var rows, var missing, var sites])
        {
            return null;
        }

        sums[RowCount] = [-rows, missing, sites];

        // With estimand att, the marks stayed in the upper half of the count of sites with both arms. All sums before it are counts.
        int arms = stored.Question.Estimand is null ? -1 : Array.FindIndex(sums, sum => sum is [< int.MinValue]);
        if (arms >= 0)
        {
            sums[arms] = [PersonSignal.Unpack((long)sums[arms][0]).Lower];
        }

        return sums;
    }

    /// <summary>A regression without a formula marked the count in its moments, but only if it had incomplete rows to examine.</summary>
    private static double[][]? WithoutMarkOfMoments(StudyState stored, double[][] sums)
    {
        for (int round = 0; round < sums.Length; round++)
        {
            var replay = StudyReplay.Run(stored with { Sums = sums[..round] });
            if (replay.Next is null)
            {
                break;
            }

            if (replay.Next is RegressionScales.Moments moments && sums[round] is [var rows, .. var others])
            {
                bool needsMark = replay.Study.SmallCells.IsEnough(moments.Plan.IncompleteCount);
                sums[round] = [Math.Abs(rows), .. others];
                return needsMark && rows >= 0 ? null : sums;
            }
        }

        return sums;
    }

    private static bool IsCorrected(StudyReplay replay)
    {
        if (replay.Refusal is not null)
        {
            return true;
        }

        var study = replay.Study;
        string?[] texts = [study.State.Question.Formula, study.State.Question.Propensity];
        var formulas = texts.OfType<string>().Select(text => new ModelFormula(study.Analysis.Scope, text));
        return formulas.Any(formula => !FormulaMigration.IsCodedAsInR(formula) || HasMergedReference(study.Labels, formula));
    }

    /// <summary>If the chosen reference of a factor without an order was merged, release 8 took the first category instead.</summary>
    private static bool HasMergedReference(StudyLabels labels, ModelFormula formula)
    {
        foreach (var factor in formula.Variables.Where(variable => variable.HasLevels && !labels.IsOrdered(variable)))
        {
            string[] candidates = formula.ReferenceOf(factor) switch
            {
                null or { Category: RareCategories.Other } => [],
                { Number: null, Category: { } category } => [category],
                _ => [.. factor.Levels],
            };
            if (Array.Exists(candidates, category => labels.MergedInto(factor, category) is not null))
            {
                return true;
            }
        }

        return false;
    }
}
