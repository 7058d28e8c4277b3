namespace DemoFl.Identity;

/// <summary>The reason why a certificate does not chain to a trusted CA. Names are safe to display.</summary>
internal abstract record ChainFault
{
    private ChainFault() { }

    /// <summary>A CA certificate in the chain has expired or is not yet valid.</summary>
    public sealed record OutOfTime(string Authority, DateTimeOffset NotBefore, DateTimeOffset NotAfter) : ChainFault;

    /// <summary>The chain ends at an untrusted CA.</summary>
    public sealed record UnknownAuthority(string Name) : ChainFault;

    /// <summary>
    /// The certificate came without a chain, and its issuer is unknown. An omitted intermediate cannot be distinguished from an untrusted
    /// CA.
    /// </summary>
    public sealed record MissingIssuer(string Name) : ChainFault;

    /// <summary>Any other failure, such as a bad signature, key usage or constraint.</summary>
    public sealed record Unfit(string Reason) : ChainFault;
}
