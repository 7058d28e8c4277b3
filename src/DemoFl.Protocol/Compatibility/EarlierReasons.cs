namespace DemoFl.Protocol;

/// <summary>
/// Recognises the reasons of nodes and programs up to release 4, which state no cause. The texts here are those of the releases, and never
/// change. Each is matched from the reason's first character, so a column's name inside a refusal cannot match.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EarlierReasons
{
    private const string TrainerFailed = "its trainer failed";
    private const string Unrecorded = "this node cannot record what it sends";
    private const string Unexpected = "failed with an unexpected error";
    private const string NotFinite =
        "its update or a figure is not finite (NaN or infinite); lower lr, scale the features, or look for missing values in its data";

    private static readonly Dictionary<string, DeclineCause> Fixed = new()
    {
        ["this node has no keys with the leaders yet"] = DeclineCause.NoKeys,
        ["it has no examples"] = DeclineCause.NoExamples,
        ["it was too slow; raise both upload-deadline and deadline-cap, or train less in a round"] = DeclineCause.TooSlow,
        ["it failed, and with differential privacy the server is not told why"] = DeclineCause.Failed,
        ["its trainer cannot be reached"] = DeclineCause.TrainerUnreachable,
        [NotFinite] = DeclineCause.NotFinite,
        [TrainerFailed] = DeclineCause.TrainerFailed,
        [Unrecorded] = DeclineCause.Unrecorded,
    };

    /// <summary>A failure's reason begins with the name of the work that failed.</summary>
    private static readonly string[] Works = ["making the update", "masking the vector", "sending the vector", "sending the vector again"];

    /// <summary>The beginnings of the details of diverged training up to release 3, without their digits.</summary>
    private static readonly string[] Divergences =
    [
        "Coordinate  of the update is not finite",
        "Tensor  of the update is not finite",
        "The update holds a coordinate that is not finite",
        "training diverged in epoch : the loss is not finite",
    ];

    /// <summary>The cause, and the reason without the coordinate, epoch or exception type that nodes up to release 3 add.</summary>
    public static Decline Read(string reason)
    {
        if (Fixed.TryGetValue(reason, out var cause))
        {
            return new Decline(cause, reason);
        }

        string[] parts = reason.Split(" failed: ", 2);
        if (parts is [var work, var detail] && Works.Contains(work))
        {
            return OfFailure(work, detail, reason);
        }

        if (Works.Any(name => reason == $"{name} {Unexpected}"))
        {
            return new Decline(DeclineCause.Failed, reason);
        }

        bool isOfMetric =
            reason.StartsWith("the metric '", StringComparison.Ordinal)
            && reason.EndsWith("' is not finite or too large to aggregate; training may have diverged", StringComparison.Ordinal);
        return new Decline(isOfMetric ? DeclineCause.NotFinite : DeclineCause.Refused, reason);
    }

    private static Decline OfFailure(string work, string detail, string reason)
    {
        if (detail == Unrecorded)
        {
            return new Decline(DeclineCause.Unrecorded, reason);
        }

        if (detail == "the trainer did not deliver; this node's log says why")
        {
            return new Decline(DeclineCause.TrainerFailed, TrainerFailed);
        }

        if (detail.Split(' ', 2) is [_, "this node's log says more"])
        {
            return new Decline(DeclineCause.Failed, $"{work} {Unexpected}");
        }

        string withoutDigits = string.Concat(detail.Where(letter => !char.IsAsciiDigit(letter)));
        bool hasDiverged = Divergences.Any(start => withoutDigits.StartsWith(start, StringComparison.Ordinal));
        return hasDiverged ? new Decline(DeclineCause.NotFinite, NotFinite) : new Decline(DeclineCause.Failed, reason);
    }
}
