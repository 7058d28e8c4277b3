namespace DemoFl.Protocol;

/// <summary>The state of averaging and evaluation after a commit. Stored with the commit, so that any coordinator can resume.</summary>
/// <param name="IsExact">Whether the run averages exactly; fixed at its first commit.</param>
internal sealed record TrainingHistory(bool IsExact)
{
    /// <summary>Whether the run uses L-BFGS; set at its first commit, and cleared if its first training round uses SGD.</summary>
    public bool IsLbfgs { get; init; }

    /// <summary>Whether L-BFGS has found the minimum.</summary>
    public bool HasConverged { get; init; }

    /// <summary>The training rows behind the last L-BFGS gradient.</summary>
    public ulong Rows { get; init; }

    /// <summary>The largest <see cref="Rows"/> of the run.</summary>
    public ulong MaxRows { get; init; }

    /// <summary>The next round's <see cref="RoundDetails.Limits"/>; empty if they are not known.</summary>
    public ValueList<int> Limits { get; init; }

    /// <summary>The round that produced the current model; 0 for the start model.</summary>
    public Round ModelRound { get; init; }

    /// <summary>Whether this commit is of an evaluation round, which does not count towards the job's rounds.</summary>
    public bool IsEvaluation { get; init; }

    /// <summary>Whether this commit is the final evaluation of a run over tables.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Final evaluations so far, one each time the run ended. They are committed rounds, but not training rounds.</summary>
    public int FinalEvaluations { get; init; }

    /// <summary>Whether at least k_min parties of some training round had validation data.</summary>
    public bool CanValidate { get; init; }

    /// <summary>Whether the parties of the last training round validated the model as they received it.</summary>
    public bool ValidatesInTraining { get; init; }

    /// <summary>
    /// Whether parties validate in training, but that cannot replace an evaluation round: it lacks a party or a metric, or comes too late
    /// for the job's target.
    /// </summary>
    public bool ValidatesInPart { get; init; }

    /// <summary>The parties with validation data in the last training round that had any.</summary>
    public int Validators { get; init; }

    /// <summary>The named metrics that training rounds have revealed. An evaluation round need not have them too.</summary>
    public ValueList<string> TrainingMetrics { get; init; }

    /// <summary>The parties' metrics in this commit, if they rank models; otherwise null.</summary>
    public Judgement? Measured { get; init; }

    /// <summary>The round that produced the model to which <see cref="Measured"/> belongs.</summary>
    public Round MeasuredRound { get; init; }

    /// <summary>Whether the scores are of a metric that is minimised because of its name.</summary>
    public bool MinimisesByName { get; init; }

    /// <summary>The best metrics so far, for early stopping.</summary>
    public Judgement? Best { get; init; }

    /// <summary>The number of training rounds behind the model that achieved <see cref="Best"/>.</summary>
    public int BestIndex { get; init; }

    /// <summary>Training rounds between the best model and the last one evaluated.</summary>
    public int RoundsSinceBest { get; init; }

    /// <summary>A digest of the parties whose metrics were last ranked; 0 if unknown.</summary>
    public ulong RankedParties { get; init; }

    /// <summary>The examples of those metrics.</summary>
    public ulong RankedExamples { get; init; }

    /// <inheritdoc cref="RoundDetails.ClassPersons"/>
    public ValueList<int> ClassPersons { get; init; }

    /// <summary>The history of a run that has stored none. If it has commits, they were clipped, and it stays so.</summary>
    public static TrainingHistory Initial(CoordinatorRules rules, int committedRounds) =>
        new(committedRounds == 0 && rules.Options is { IsExact: true })
        {
            IsLbfgs = committedRounds == 0 && rules.Options is { IsLbfgs: true },
            MinimisesByName = rules.Options is { Minimises: true, IsDirectionInferred: true },
        };

    /// <summary>The training rounds planned for this run, whose solver may not be the one that the job gives a new run.</summary>
    public int RoundsUnder(CoordinatorRules rules) => !IsLbfgs && rules.Options?.SgdRounds is { } rounds ? rounds : rules.Rounds;

    /// <summary>Records the metrics of the model after <paramref name="index"/> training rounds, for early stopping.</summary>
    public TrainingHistory Observe(Judgement quality, int index)
    {
        if (quality.IsBetterThan(Best))
        {
            return this with { Best = quality, BestIndex = index, RoundsSinceBest = 0 };
        }

        if (quality.IsKnown && quality.IsValidation == Best?.IsValidation)
        {
            return this with { RoundsSinceBest = index - BestIndex };
        }

        return this;
    }
}
