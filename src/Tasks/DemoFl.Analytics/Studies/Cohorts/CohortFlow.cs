using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Analytics.Disclosure;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Counts the persons whom each condition of a filter removes. A <i>stage</i> is the set of persons before a step, or after the last one.
/// The coordinator stores a stage's count only if it differs by m from the other stored ones, or follows from the result anyway.
/// </summary>
internal sealed class CohortFlow
{
    public const string Table = "flow";

    /// <summary>Stored in place of a stage's count.</summary>
    private const long Hidden = -1;

    /// <summary>The words of a round besides one for each condition: the flag, all persons, and the complete ones.</summary>
    private const int OtherWords = 3;

    /// <summary>Conditions that remove nobody give the server one count again with other noise, so many would average the noise out.</summary>
    private const int MaxNoisyConditions = 10;

    private readonly Study _study;
    private readonly FilterStep[] _conditions;

    /// <summary>The conditions, then the rows with missing values, and then any sites that propensity weights leave out.</summary>
    private readonly string[] _steps;

    private CohortFlow(Study study, string filter)
    {
        _study = study;
        _conditions = FilterSteps.Of(study.Analysis.Scope, filter);

        // The question's other rounds have fixed the longest answer.
        int room = study.Sums.MaxWords - OtherWords;
        int last = (study.IsStrict ? Math.Min(room, MaxNoisyConditions) : room) - 1;
        if (last < _conditions.Length)
        {
            _conditions = [.. _conditions[..last], FilterSteps.Join(_conditions[last..])];
        }

        if (study.Cohort.NonZero is not [])
        {
            // Weights of 0 share the last condition's step, whose end follows from the result anyway. So they reveal no further stage.
            var nonZero = study.Cohort.NonZero.Select(weight => new FilterStep($"{weight.Name} != 0", [weight]));
            _conditions[^1] = FilterSteps.Join([_conditions[^1], .. nonZero]);
        }

        string[] ofWeights = study.Cohort.WeightedStrata is null ? [] : ["at a site with one arm"];
        _steps = [.. _conditions.Select(condition => condition.Text), "missing values", .. ofWeights];
    }

    /// <summary>The stage after the last condition.</summary>
    private int Eligible => _conditions.Length;

    /// <summary>The count of the last stage, which the result has exactly.</summary>
    private long Used => _study.Counts.Persons ?? _study.Counts.Rows;

    /// <summary>Whether the result's count of rows with missing values is one of persons.</summary>
    private bool IsMissingKnown => _study.Counts.PersonFindings == PersonFindings.None;

    /// <summary>Adds the flow to the result of a question with a filter. It comes last, so that a refused question reveals none.</summary>
    public static async Task<TaskResult> AddAsync(Study study, TaskResult result)
    {
        if (study.State.Question.Where is not { } filter)
        {
            return result;
        }

        var flow = new CohortFlow(study, filter);
        double[] stored = await study.Sums.AskAsync(flow.ToRound());
        if (stored[0] != 0)
        {
            const string Text = "There is no cohort flow, because an owner approved the plan before requests mentioned it.";
            study.Diagnostics.Add(StudyCodes.CohortFlowWithheld.Of(Text));
            return result;
        }

        var counted = stored.Skip(1).Select(count => count == Hidden ? null : (long?)count);
        long?[] stages = [.. counted, flow.Used];
        return new FlowLayout(study, flow._steps, stages).AddTo(result);
    }

    private static long[] RandomWords(int count)
    {
        long[] words = new long[count];
        RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(words.AsSpan()));
        return words;
    }

    /// <summary>A flag, and the persons of every stage but the last. Random words set the flag, and hide the other sites' sum.</summary>
    private StudyRound.Counts ToRound()
    {
        int words = 1 + _steps.Length;
        return new StudyRound.Counts(words, !_study.IsStrict, rows => [0, .. CountAt(rows)])
        {
            Redact = Redact,
            WithoutConsent = new StudyRound.Counts(words, IsExact: true, _ => RandomWords(words)),
            CountedSets = _study.IsStrict ? null : SetsAt,
        };

        long[] Redact(long[] sum)
        {
            bool lacksConsent = sum[0] != 0;
            if (lacksConsent)
            {
                return [1, .. new long[words - 1]];
            }

            return [0, .. Screen(sum[1..])];
        }
    }

    private IEnumerable<int[]> StagesAt(StudyRows rows)
    {
        var stages = FilterSteps.Remaining(_conditions, rows.Table);
        if (_study.Cohort.WeightedStrata is null)
        {
            return stages;
        }

        var complete = rows.SplitByMissing(_study.Cohort.Filter, _study.Cohort.Selecting).Complete;
        return stages.Append(complete.Used);
    }

    /// <summary>The stages, and the rows that each condition removes. Two orders of one filter can differ by a few of the latter.</summary>
    private IEnumerable<int[]> SetsAt(StudyRows rows)
    {
        int[][] stages = [.. FilterSteps.Remaining(_conditions, rows.Table)];
        return stages.Concat(stages.Zip(stages.Skip(1), (before, after) => before.Except(after).ToArray()));
    }

    private IEnumerable<long> CountAt(StudyRows rows)
    {
        foreach (var (stage, members) in StagesAt(rows).Index())
        {
            long persons = rows.Table.Persons is null ? members.Length : DisclosurePreview.CountPersons(rows.Table, members);
            yield return _study.IsStrict ? persons + NoiseAt(rows, stage, persons) : persons;
        }
    }

    /// <summary>
    /// The conditions so far and their columns key the noise, so other questions with the same beginning cannot average it. The rows
    /// must not: equal noise would show that two different conditions select the same persons.
    /// </summary>
    private long NoiseAt(StudyRows rows, int stage, long persons)
    {
        var conditions = _conditions.Take(stage).SelectMany(step => step.Conditions).DistinctBy(condition => condition.Key).ToList();
        string definition = string.Join(' ', conditions.Select(condition => condition.Key).Order(StringComparer.Ordinal));
        var fields = conditions.SelectMany(condition => condition.Fields).Distinct();
        ulong digest = rows.DigestOf($"flow {definition}", fields);

        // The stage of complete rows also depends on the question's variables, for which the cohort's digest stands.
        ulong key = stage > Eligible ? digest : digest - rows.Digest;
        return rows.Noise.Of(key, 0, (ulong)persons);
    }

    /// <summary>Hides the stages that would show a small step, which thereby joins a neighbour.</summary>
    private long[] Screen(long[] counts)
    {
        long[] stages = [.. counts, Used];
        bool[] isShown = new bool[counts.Length];
        ShowConditions(stages, isShown);
        if (_study.IsStrict && IsMissingKnown)
        {
            // The result has a noisy count of the incomplete rows already, and a second one would contradict it.
            long missing = _study.Counts.Missing.Rows;
            stages[Eligible] = stages[Eligible + 1] + (_study.SmallCells.IsSome(missing) ? missing : 0);
        }

        bool showsLosses = Enumerable.Range(Eligible, counts.Length - Eligible).All(step => IsLossSafe(stages, step));
        Array.Fill(isShown, showsLosses, Eligible, counts.Length - Eligible);
        return [.. isShown.Select((shows, stage) => shows ? stages[stage] : Hidden)];
    }

    /// <summary>
    /// Chooses the stages before the eligible one, going back from it. Incomplete rows never pad a step, because the result counts them.
    /// An empty step is hidden like a small one, so that merging does not show that somebody was removed.
    /// </summary>
    private void ShowConditions(long[] stages, bool[] isShown)
    {
        int earliest = Eligible;
        for (int stage = Eligible - 1; stage >= 0; stage--)
        {
            if (IsEnough(stages[stage] - stages[earliest]))
            {
                isShown[stage] = true;
                earliest = stage;
            }
        }

        // Small steps at the beginning have no step before them, so they join the next.
        if (earliest > 0 && earliest < Eligible)
        {
            isShown[earliest] = false;
            isShown[0] = true;
        }
    }

    /// <summary>Whether a step after the conditions may stand alone.</summary>
    private bool IsLossSafe(long[] stages, int step)
    {
        long lost = stages[step] - stages[step + 1];
        bool isKnown = step == Eligible && IsMissingKnown;
        return isKnown || IsEnough(lost) || (lost == 0 && !_study.IsStrict);
    }

    private bool IsEnough(long difference) => _study.SmallCells.IsEnough(difference, cells: 2);
}
