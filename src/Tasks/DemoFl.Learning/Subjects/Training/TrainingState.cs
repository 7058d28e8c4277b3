using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>The state of a training run: the global model and the server-only state.</summary>
internal class TrainingState : SubjectState
{
    /// <summary>Wraps a model without copying it.</summary>
    /// <param name="model">W_t as float32 bytes, not changed afterwards.</param>
    /// <param name="committedRounds">The number of committed rounds, including preprocessing.</param>
    /// <param name="clip">The clipping state for the next training round.</param>
    /// <param name="moments">The server optimiser's state, or null without one.</param>
    /// <param name="judged">The model's metrics, if known.</param>
    public TrainingState(ReadOnlyMemory<byte> model, int committedRounds, ClipState clip, Moments? moments, Judgement? judged)
        : this(new Blob(model), committedRounds, clip, moments, judged) { }

    internal TrainingState(Blob model, int committedRounds, ClipState clip, Moments? moments, Judgement? judged)
        : base(model)
    {
        CommittedRounds = committedRounds;
        Clip = clip;
        Moments = moments;
        Judged = judged;
    }

    /// <summary>The global model W_t. A large one is memory-mapped: keep this state reachable while using the span.</summary>
    public ReadOnlySpan<float> Parameters => Blob.Values.Span;

    /// <summary>The number of committed rounds, including preprocessing.</summary>
    public int CommittedRounds { get; }

    /// <summary>The clipping state for the next training round.</summary>
    public ClipState Clip { get; }

    /// <summary>The server optimiser's state.</summary>
    public Moments? Moments { get; }

    /// <summary>The model's metrics, if known.</summary>
    public Judgement? Judged { get; }

    /// <summary>Opaque state that the task needs to resume. Stored with the model.</summary>
    public ReadOnlyMemory<byte> Beside { get; init; }

    /// <summary>The state of averaging and evaluation; null until a commit has stored one.</summary>
    public TrainingHistory? History { get; init; }

    /// <summary>The L-BFGS search. It is not stored: after a restart, a new search from the model finds the same minimum.</summary>
    internal LbfgsSearch? Search { get; init; }

    /// <summary>The next round's <see cref="ContributorCount.Shown"/>. It is not stored: a restart may change the parties.</summary>
    internal ValueList<int> ShownFigures { get; init; }

    internal TrainingHistory HistoryUnder(CoordinatorRules rules) => History ?? TrainingHistory.Initial(rules, CommittedRounds);

    internal TaskProgress ProgressUnder(CoordinatorRules rules) =>
        new(
            Math.Max(0, CommittedRounds - rules.StatisticsRounds - (History?.FinalEvaluations ?? 0)),
            HistoryUnder(rules).RoundsUnder(rules)
        );

    /// <summary>The state after a preprocessing round that produced <paramref name="prepared"/>.</summary>
    internal TrainingState Preprocessed(Blob prepared, CoordinatorRules rules, Round round) =>
        new(prepared, CommittedRounds + 1, Clip, Moments, judged: null) { History = HistoryUnder(rules) with { ModelRound = round } };
}
