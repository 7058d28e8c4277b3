namespace DemoFl.Analytics.Studies;

/// <summary>
/// The point that a question has reached. Exactly one of <see cref="Next"/>, <see cref="Findings"/> and <see cref="Refusal"/> is not null.
/// </summary>
/// <remarks>
/// No running analysis is kept between rounds. For each round, the coordinator and every party run the <see cref="StudyProcedure"/> from
/// its start on the stored sums, until it asks for a sum that the state lacks. Each party answers that round from its rows
/// (<see cref="StudyParty"/>), and the coordinator appends the total to the state (<see cref="StudyRun"/>). A party therefore answers only
/// rounds that follow from the question and the published sums, although it cannot verify those sums.
/// </remarks>
internal sealed class StudyReplay
{
    private StudyReplay(Study study) => Study = study;

    /// <summary>
    /// The study of the <see cref="Findings"/>. Without those, it has at most the counts of <see cref="RowCountRound"/>, and neither
    /// persons nor propensity weights: only the functions of <see cref="Next"/> have captured the later copy.
    /// </summary>
    public Study Study { get; }

    public StudyState State => Study.State;

    /// <summary>The round that the question is waiting for.</summary>
    public StudyRound? Next => Study.Sums.Next;

    public StudyFindings? Findings { get; private init; }

    /// <summary>The result in the <see cref="Findings"/>.</summary>
    public TaskResult? Result => Findings?.Result;

    /// <summary>The message of the <see cref="StudyRefusal"/> that ended the question, with the warnings that may explain it.</summary>
    public string? Refusal { get; private init; }

    /// <summary>Replays a question as far as its sums go. It does no I/O, and never waits.</summary>
    /// <param name="state">The question and its sums.</param>
    /// <param name="analysis">The method, if it is not that of the question's task.</param>
    /// <exception cref="FormatException">The question does not fit its schema, or needs too long a round.</exception>
    /// <exception cref="InvalidDataException">A stored sum does not fit the round that asks for it.</exception>
    public static StudyReplay Run(StudyState state, Analysis? analysis = null)
    {
        var study = Study.Of(state, analysis);
        try
        {
            // The procedure runs in two parts, because a party needs the counts even if the second part stops at a missing sum.
            if (ResultOf(StudyProcedure.BeginAsync(study)) is not { } counts)
            {
                return new StudyReplay(study);
            }

            study = study.With(counts);
            if (ResultOf(StudyProcedure.AnalyseAsync(study)) is not { } findings)
            {
                return new StudyReplay(study);
            }

            return new StudyReplay(findings.Study) { Findings = findings };
        }
        catch (StudyRefusal refusal)
        {
            return new StudyReplay(study) { Refusal = MissingRows.AddTo(refusal.Message, study.Diagnostics) };
        }
    }

    /// <summary>The next state's sums, given the sites' total of <see cref="Next"/>. Call it once: decoding may advance a fit.</summary>
    public double[][] SumsAfter(long[] words)
    {
        var round = Next ?? throw new InvalidOperationException("The question is not waiting for a sum.");
        if (!round.SignalsPersons)
        {
            return [.. State.Sums, round.Decode(words)];
        }

        // This is the second round. Its signal is stored in place of the first round's zero.
        double[] signal = [(int)PersonSignal.TakeFrom(ref words[0])];
        return [signal, round.Decode(words)];
    }

    /// <summary>Null if the steps have stopped at a missing sum. Stored sums are at hand, so otherwise the task has completed.</summary>
    private static T? ResultOf<T>(Task<T> steps)
        where T : class => steps.IsCompleted ? steps.GetAwaiter().GetResult() : null;
}
