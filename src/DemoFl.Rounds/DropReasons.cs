namespace DemoFl.Learning;

/// <summary>
/// The fixed reasons that a node gives the server when it fails in a round. None holds a value, a tensor's name or an exception's text.
/// The server recognises them by their text, so a released one must not change.
/// </summary>
internal static class DropReasons
{
    public const string NotFinite =
        "its update or a figure is not finite (NaN or infinite); lower lr, scale the features, or look for missing values in its data";

    public const string NoExamples = "it has no examples";

    /// <summary>Names both keys, because <c>upload-deadline</c> alone turns deadlines that follow progress into fixed ones.</summary>
    public const string TooSlow = "it was too slow; raise both upload-deadline and deadline-cap, or train less in a round";

    public const string Unreachable = "its trainer cannot be reached";

    public const string TrainerFailed = "its trainer failed";

    /// <summary>The node cannot write its log or its count of rounds. May follow the name of the work that failed.</summary>
    public const string Unrecorded = "this node cannot record what it sends";

    /// <summary>Follows the name of the work, as in "making the update".</summary>
    public const string Unexpected = "failed with an unexpected error";

    /// <summary>Replaces every reason that depends on the data, in a job with differential privacy.</summary>
    public const string Withheld = "it failed, and with differential privacy the server is not told why";

    public static bool IsDiskFault(string reason) => reason.EndsWith(Unrecorded, StringComparison.Ordinal);
}
