namespace DemoFl.Protocol;

/// <summary>The events that end a round, which are the same with and without the protocol.</summary>
internal static class RoundEvents
{
    /// <summary>The event of a committed round.</summary>
    public static CoordinatorEvent OfCommit(RoundOrder order, int parties, RoundTotals totals, TimeSpan took)
    {
        if (order is RoundSpec { Details: { Purpose: RoundPurpose.Evaluation, Index: var index } })
        {
            return new CoordinatorEvent.Evaluated(order.Round, index, parties, totals);
        }

        return new CoordinatorEvent.Committed(order.Round, order.Participants.Length, parties, totals, took);
    }

    /// <summary>The event of a round of updates that has yielded only wider limits.</summary>
    public static CoordinatorEvent.Aborted OfOverflow(Round round) =>
        new(round, "an update exceeded the fixed-point range, so the round is repeated with a wider one") { IsOverflow = true };

    /// <summary>The event of a round that was to yield limits, or a count of contributors.</summary>
    public static CoordinatorEvent.Calibrated OfMeasurement(RoundOrder order, int parties, TimeSpan took) =>
        new(order.Round, parties, took) { IsCount = order is not RoundSpec { Purpose: RoundPurpose.Calibration } };

    /// <summary>The event of a run that trains by SGD because of this party.</summary>
    public static CoordinatorEvent.SgdFallback OfCustomTrainer(string party) =>
        new($"the run uses solver sgd instead of lbfgs, because {party} has a custom trainer");
}
