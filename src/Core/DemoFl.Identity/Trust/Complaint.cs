using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Identity;

/// <summary>A certificate validation error.</summary>
/// <param name="Text">The message.</param>
/// <param name="Passes">Whether the error is transient: a validity-period failure that a corrected clock or a renewal fixes.</param>
internal sealed record Complaint(string Text, bool Passes = false)
{
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator Complaint?(string? text) => text is null ? null : new Complaint(text);
}
