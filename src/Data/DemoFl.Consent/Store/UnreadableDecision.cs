namespace DemoFl.Consent;

/// <summary>Tells the failure to read a decision from that of a table or a log. All three have the same types of exception.</summary>
internal static class UnreadableDecision
{
    /// <summary>The reason for the server. It names no file and no ask.</summary>
    public const string Reason = "it cannot read one of its owner's decisions; its own output has the details";

    public static T Marked<T>(T failure)
        where T : Exception
    {
        failure.Data[nameof(UnreadableDecision)] = true;
        return failure;
    }

    public static bool Caused(Exception? failure) =>
        failure is not null && (failure.Data.Contains(nameof(UnreadableDecision)) || Caused(failure.InnerException));
}
