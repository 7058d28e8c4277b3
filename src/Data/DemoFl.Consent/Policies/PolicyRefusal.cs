namespace DemoFl.Consent;

/// <summary>One setting of the owner's policy that something does not meet.</summary>
/// <param name="Setting">The setting's key.</param>
/// <param name="Reason">What was asked and what is accepted, for the owner.</param>
internal sealed record PolicyRefusal(string Setting, string Reason)
{
    /// <summary>The way out that the coordinator may be told, or null.</summary>
    internal string? Advice { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Setting}: {Reason}";
}
