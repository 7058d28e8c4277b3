namespace DemoFl.Identity;

/// <summary>What a trust policy decided. Both texts are for people, hold nothing secret, and are safe to log.</summary>
internal abstract record TrustDecision
{
    private TrustDecision()
    {
    }

    /// <summary>The key belongs to the name.</summary>
    /// <param name="Basis">Why it is believed, such as "listed in the roster".</param>
    public sealed record Trusted(string Basis) : TrustDecision;

    /// <summary>The claim is not believed.</summary>
    /// <param name="Reason">What was wrong and what to do.</param>
    public sealed record Refused(string Reason) : TrustDecision
    {
        /// <summary>The same claimant may be believed later, without anybody's changing what is trusted: a certificate is out of its time, or a clock is off.</summary>
        public bool Passes { get; init; }
    }
}
