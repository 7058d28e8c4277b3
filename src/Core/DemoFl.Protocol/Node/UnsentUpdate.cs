namespace DemoFl.Protocol;

/// <summary>
/// The rule for keeping a party's training beyond its round and connection (DESIGN section 7). An update serves every request for the same
/// model and plan until its vector begins to leave, and none after that: two sums that differ by this party would reveal it. Not
/// thread-safe.
/// </summary>
/// <typeparam name="T">The host's training, running or finished.</typeparam>
/// <param name="cancel">Called with a training that will serve no round.</param>
internal sealed class UnsentUpdate<T>(Action<T> cancel)
    where T : class
{
    private RoundOrder? _trainedFor;
    private bool _isMeasured;

    /// <summary>The kept training, or null.</summary>
    public T? Training { get; private set; }

    /// <summary>Returns the kept training if it answers this request. Otherwise cancels it and returns null.</summary>
    public T? For(RoundOrder request)
    {
        if (Training is not null && (!IsSameTraining(_trainedFor!, request) || (_isMeasured && IsCalibration(request))))
        {
            Cancel();
        }

        return Training;
    }

    /// <summary>Keeps a training that has begun for this request, in place of any other.</summary>
    public void Keep(RoundOrder request, T training)
    {
        Cancel();
        _trainedFor = request;
        Training = training;
        _isMeasured = false;
    }

    /// <summary>Must be called before the first byte of the party's vector for this request leaves.</summary>
    public void Send(RoundOrder request)
    {
        // A calibration sends only magnitudes, and those only once.
        if (IsCalibration(request))
        {
            _isMeasured = true;
        }
        else if (request.AsksForTraining)
        {
            Training = null;
        }
    }

    /// <summary>Cancels the training if its run has moved on to another model.</summary>
    public void Observe(RunId run, Hash256 model)
    {
        if (run == _trainedFor?.Run && model != _trainedFor.Content)
        {
            Cancel();
        }
    }

    /// <summary>Cancels the training.</summary>
    public void Cancel()
    {
        if (Training is { } training)
        {
            Training = null;
            cancel(training);
        }
    }

    private static bool IsCalibration(RoundOrder request) => request is RoundSpec { Purpose: RoundPurpose.Calibration };

    /// <summary>A server could otherwise give parties different plans, abort, and then sum what they trained.</summary>
    private static bool IsSameTraining(RoundOrder trained, RoundOrder asked) =>
        asked.AsksForTraining
        && (trained.Run, trained.Content) == (asked.Run, asked.Content)
        && (trained, asked) switch
        {
            (RoundSpec one, RoundSpec other) => one.Training == other.Training && PlanOf(one.Details) == PlanOf(other.Details),
            (SubjectOrder one, SubjectOrder other) => one.Terms == other.Terms,
            _ => false,
        };

    private static RoundDetails? PlanOf(RoundDetails? details) =>
        details is null ? null : details with { Purpose = RoundPurpose.Update, Limits = default, Contributors = null };
}
