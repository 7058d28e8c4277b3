namespace DemoFl.Protocol;

/// <summary>A job's settings for averaging and evaluation, from which each round's <see cref="RoundDetails"/> follow.</summary>
/// <param name="Tensors">The number of tensors in the model.</param>
internal sealed record TrainingOptions(int Tensors)
{
    /// <summary>Whether a new run averages exactly. A resumed run keeps <see cref="TrainingHistory.IsExact"/>.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>Whether a new run uses L-BFGS. A resumed run keeps <see cref="TrainingHistory.IsLbfgs"/>.</summary>
    public bool IsLbfgs { get; init; }

    /// <summary>The rounds of a run that uses SGD although its job selects L-BFGS; null if the job's rounds apply.</summary>
    public int? SgdRounds { get; init; }

    /// <inheritdoc cref="RoundDetails.Wide"/>
    public WideTensors Wide { get; init; }

    /// <inheritdoc cref="RoundDetails.Config"/>
    public string Config { get; init; } = "";

    /// <inheritdoc cref="RoundDetails.Metrics"/>
    public ValueList<string> Metrics { get; init; }

    /// <summary>Whether a loss, accuracy or metric is revealed only if k_min parties contribute to it.</summary>
    public bool CountsContributors { get; init; }

    /// <summary>Training rounds between two evaluation rounds; 0 for no fixed schedule.</summary>
    public int EvaluateEvery { get; init; }

    /// <summary>
    /// Whether parties evaluate even without a schedule, if at least k_min have validation data: the final model, and every
    /// model if the job compares them or has a target.
    /// </summary>
    public bool PartiesEvaluate { get; init; }

    /// <summary>Training rounds without a better model after which the run stops; 0 for never.</summary>
    public int Patience { get; init; }

    /// <summary>The metric that ranks models: <c>loss</c>, a name in <see cref="Metrics"/>, or null for accuracy and then loss.</summary>
    public string? BestBy { get; init; }

    /// <summary>Whether the job's author has set <c>best-by</c>, if only to its default.</summary>
    internal bool IsBestByGiven { get; init; }

    /// <summary>Whether lower values of a named <see cref="BestBy"/> are better.</summary>
    public bool Minimises { get; init; }

    /// <summary>Whether <see cref="Minimises"/> follows from the metric's name, because the job does not state the direction.</summary>
    public bool IsDirectionInferred { get; init; }

    /// <summary>Whether models are ranked by a metric that only trainers compute.</summary>
    public bool RanksByNamedMetric => BestBy is not (null or "loss");

    /// <summary>Whether the job asks for a comparison of its models, by early stopping or by naming the metric.</summary>
    public bool ComparesModels => Patience > 0 || BestBy is not null || IsBestByGiven;

    /// <summary>Adds the score by which <see cref="BestBy"/> ranks a model.</summary>
    public Judgement Scored(Judgement quality, ValueList<MetricSum> metrics = default) =>
        quality with
        {
            Score = ScoreOf(quality, metrics),
        };

    private double? ScoreOf(Judgement quality, ValueList<MetricSum> metrics)
    {
        if (BestBy is null)
        {
            return null;
        }

        if (!RanksByNamedMetric)
        {
            return -quality.Loss;
        }

        return (Minimises ? -1 : 1) * (metrics.FirstOrDefault(m => m.Name == BestBy)?.Value ?? double.NaN);
    }
}
