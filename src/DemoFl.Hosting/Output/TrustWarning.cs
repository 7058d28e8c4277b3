using DemoFl.Identity;

namespace DemoFl.Hosting.Output;

/// <summary>Warns that keys are trusted on first use.</summary>
internal static class TrustWarning
{
    public static void Write(ITrustPolicy policy)
    {
        if (!policy.VouchesForKeys)
        {
            Console.Error.WriteLine(
                "No --roster or --federation-key: using trust on first use. "
                    + "This protects against a curious server, but not against one that forges keys."
            );
        }
    }
}
