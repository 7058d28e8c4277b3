namespace DemoFl.Simulation;

/// <summary>Exact averaging: a commit is float64 FedAvg (C4), a repeat fits its limits (L4), and an overflow leaks nothing (P4).</summary>
internal sealed class AveragingPromises(Tally tally)
{
    private readonly Dictionary<(Round Round, Contribution From), ExactAnswer> _answers = [];
    private readonly OverflowViews _views = new(tally);

    /// <summary>The calibration or overflow from which the coordinator has its current limits.</summary>
    private (RoundSpec Spec, ExactAnswer[] Answers)? _rescaled;

    /// <summary>A restarted coordinator has only the limits of its last commit.</summary>
    public void OnStart() => _rescaled = null;

    public void OnAnswered(Round round, Nonce nonce, ExactAnswer answer) =>
        _answers[(round, new Contribution(answer.Party.Id, nonce.Hash))] = answer;

    /// <summary>A sum counts as revealed once a single honest leader has released its share.</summary>
    public void OnReleased(NodeEffect.ReleaseSum release)
    {
        if (release.Spec is RoundSpec { Purpose: RoundPurpose.Update } spec && ExactAnswer.IsAskedBy(spec))
        {
            var answers = AnswersOf(spec, release.Parties.Select(p => new Contribution(p.Party, p.Nonce.Hash)));
            _views.Add(spec, [.. answers.Where(answer => !answer.Party.IsCorrupt)]);
        }
    }

    public void OnCommit(CoordinatorEffect.CommitRound commit, ulong[] total)
    {
        if (commit.Spec is not RoundSpec spec || !ExactAnswer.IsAskedBy(spec))
        {
            return;
        }

        var sum = new ExactSum(spec, total);
        var answers = AnswersOf(spec, commit.Intersection.Contributions);
        Promise.Require(sum.NextLimits() is not null, $"C4: the magnitudes of round {spec.Round} do not decode");
        if (
            _rescaled is var (earlier, measured)
            && earlier.Content == spec.Content
            && answers.All(answer => measured.Any(m => m.Party == answer.Party))
        )
        {
            Promise.Require(sum.HoldsUpdate, $"L4: round {spec.Round} does not commit the updates that round {earlier.Round} measured");
            tally.Count(earlier.Purpose == RoundPurpose.Update ? "commits after an overflow" : "commits after a calibration");
        }

        _rescaled = sum.HoldsUpdate ? null : (spec, answers);
        if (sum.HoldsUpdate)
        {
            RequireFedAvg(spec, sum.Mean(), answers);
        }
    }

    public void AtEnd() => _views.Check();

    private static void RequireFedAvg(RoundSpec spec, float[] mean, ExactAnswer[] answers)
    {
        double count = answers.Sum(answer => answer.Update.Count);
        for (int i = 0; i < mean.Length; i++)
        {
            // One unit and the dither of each party, and the rounding of the result to float32.
            double expected = LocalUpdate.Before[i] + (answers.Sum(answer => answer.Update.Weighted(i)) / count);
            double bound =
                (answers.Sum(answer => LocalUpdate.Step(spec, i) + answer.Update.WeightedDither(i)) / count)
                + Math.ScaleB(Math.Abs(expected), -23);
            Promise.Require(
                Math.Abs(mean[i] - expected) <= bound,
                $"C4: round {spec.Round} sets parameter {i} to {mean[i]}, and FedAvg to {expected}"
            );
            Promise.Require(mean[i] >= 0 || !LocalUpdate.IsVariance(i), $"C4: round {spec.Round} makes variance {i} negative: {mean[i]}");
        }
    }

    private ExactAnswer[] AnswersOf(RoundSpec spec, IEnumerable<Contribution> parties) =>
        [.. parties.Select(party => _answers.GetValueOrDefault((spec.Round, party))).OfType<ExactAnswer>()];
}
