using Microsoft.AspNetCore.Identity;

namespace DemoFl.Marketplace.Pages;

/// <summary>A user of a member's pages. Only the password's hash is stored.</summary>
internal sealed class PageUser
{
    public string Id { get; set; } = Guid.NewGuid().ToString("N");

    public string Name { get; set; } = "";

    public string NormalizedName { get; set; } = "";

    public string? PasswordHash { get; set; }

    public string SecurityStamp { get; set; } = "";

    public int Failures { get; set; }

    public DateTimeOffset? LockedUntil { get; set; }

    public List<PagePasskey> Passkeys { get; set; } = [];

    /// <summary>Shows only the name.</summary>
    public override string ToString() => Name;
}

/// <summary>A passkey's public part.</summary>
internal sealed record PagePasskey(
    byte[] Id,
    byte[] PublicKey,
    DateTimeOffset Created,
    uint Uses,
    string[]? Transports,
    bool IsVerified,
    bool IsBackupEligible,
    bool IsBackedUp,
    byte[] Attestation,
    byte[] Client
)
{
    public static PagePasskey Of(UserPasskeyInfo info) =>
        new(
            info.CredentialId,
            info.PublicKey,
            info.CreatedAt,
            info.SignCount,
            info.Transports,
            info.IsUserVerified,
            info.IsBackupEligible,
            info.IsBackedUp,
            info.AttestationObject,
            info.ClientDataJson
        );

    public UserPasskeyInfo Info() =>
        new(Id, PublicKey, Created, Uses, Transports, IsVerified, IsBackupEligible, IsBackedUp, Attestation, Client);
}
