namespace DemoFl.Sdk;

/// <summary>A call has failed, and no total was revealed. The job is still open.</summary>
public sealed class SiteFunctionException : Exception
{
    internal SiteFunctionException(string message, IReadOnlyDictionary<string, string> faults)
        : base(message) => Faults = faults;

    /// <summary>
    /// The kind of fault at each site that gave no result, such as <c>not-finite</c>. It is empty if the call failed on this machine, so
    /// that nothing was sent.
    /// </summary>
    public IReadOnlyDictionary<string, string> Faults { get; }
}
