using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The fixed reasons that a node gives the server when it fails in a round. None holds a value, a tensor's name or an exception's text.
/// </summary>
internal static class DropReasons
{
    public const string NotFinite =
        "its update or a figure is not finite (NaN or infinite); lower lr, scale the features, or look for missing values in its data";

    public const string NoExamples = "it has no examples";

    /// <summary>Given only in evaluation rounds.</summary>
    public const string NoValidationData = "this party has no validation data, so it misses only the evaluation";

    /// <summary>Names both keys, because <c>upload-deadline</c> alone turns deadlines that follow progress into fixed ones.</summary>
    public const string TooSlow = "it was too slow; raise both upload-deadline and deadline-cap, or train less in a round";

    public const string Unreachable = "its trainer cannot be reached";

    public const string OutOfMemory = "it ran out of memory; its owner must raise the node's limit, or the job must be smaller";

    public const string DatasetTooLarge =
        "its dataset is too large for its memory; its owner must raise the node's limit, or the job must use fewer rows or columns";

    public const string LogLost = "its disclosure log has lost entries; its own output has the details";

    public const string TrainerFailed = "its trainer failed";

    /// <summary>The node cannot write its log or its count of rounds. May follow the name of the work that failed.</summary>
    public const string Unrecorded = "this node cannot record what it sends";

    /// <summary>Follows the name of the work, as in "making the update".</summary>
    public const string Unexpected = "failed with an unexpected error";

    /// <summary>Replaces every reason that depends on the data, in a job with differential privacy.</summary>
    public const string Withheld = "it failed, and with differential privacy the server is not told why";

    /// <summary>A cause with its fixed reason.</summary>
    public static Decline Of(DeclineCause cause)
    {
        string reason = cause switch
        {
            DeclineCause.NotFinite => NotFinite,
            DeclineCause.NoExamples => NoExamples,
            DeclineCause.TooSlow => TooSlow,
            DeclineCause.TrainerUnreachable => Unreachable,
            DeclineCause.TrainerFailed => TrainerFailed,
            DeclineCause.Unrecorded => Unrecorded,
            _ => throw new ArgumentOutOfRangeException(nameof(cause)),
        };
        return new Decline(cause, reason);
    }
}
