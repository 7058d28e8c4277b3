using DemoFl.Node.Connections;

namespace DemoFl.Relay.Jobs;

/// <summary>Recognises a full disk or an exceeded quota.</summary>
internal static class FullDisk
{
    // errno of Linux and macOS, and what Windows says of the same; .NET puts either into HResult.
    private static readonly int[] Errors = [28, 69, 122, unchecked((int)0x8007_0070), unchecked((int)0x8007_0027)];

    public static bool Is(Exception failure) => failure is IOException && Errors.Contains(failure.HResult);

    /// <summary>Whether a full disk is the failure or one of its causes.</summary>
    public static bool Caused(Exception failure) => CallFailure.Causes(failure).Any(Is);
}
