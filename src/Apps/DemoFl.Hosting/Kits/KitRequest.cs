using System.Text;
using DemoFl.Identity;

namespace DemoFl.Hosting.Kits;

internal enum ParticipantKind
{
    Server,
    Site,
    Person,

    /// <summary>A node without data.</summary>
    Spare,
}

/// <summary>A participant's public keys, for the organiser: the file <c>NAME.request</c>. It holds no secret.</summary>
/// <param name="Format">The file's version.</param>
/// <param name="Kind">Decides which of the other values are present.</param>
/// <param name="Name">A <see cref="NodeName"/>.</param>
/// <param name="Key">The identity of a server or node.</param>
/// <param name="TlsKey">The key for a server's TLS certificate.</param>
/// <param name="TokenHash">The SHA-256 of a person's token.</param>
internal sealed record KitRequest(
    int Format,
    ParticipantKind Kind,
    string Name,
    byte[]? Key = null,
    byte[]? TlsKey = null,
    string? TokenHash = null
)
{
    public static string PathIn(string folder, string name) => Path.Combine(folder, $"{name}.request");

    /// <exception cref="CliException">The file is missing or invalid.</exception>
    public static KitRequest Load(string path) => KitFormat.Load<KitRequest>(path, "request", request => request.IsValid());

    /// <summary>Covers every value, so a request that was changed on its way has another.</summary>
    public string Fingerprint() =>
        KitFormat.Fingerprint(
            Encoding.ASCII.GetBytes($"{Kind} {Name} {Convert.ToHexString(Key ?? [])} {Convert.ToHexString(TlsKey ?? [])} {TokenHash}")
        );

    /// <summary>The roster's line for a server or node.</summary>
    public RosterEntry ToEntry() => new(Name, Key, Kind == ParticipantKind.Server) { IsSpare = Kind == ParticipantKind.Spare };

    private bool IsValid() =>
        Format == KitFormat.Version
        && NodeName.IsValid(Name)
        && this switch
        {
            { Kind: ParticipantKind.Server, TokenHash: null } => IdentityPublicKey.IsValid(Key) && IdentityPublicKey.IsValid(TlsKey),
            { Kind: ParticipantKind.Site or ParticipantKind.Spare, TlsKey: null, TokenHash: null } => IdentityPublicKey.IsValid(Key),
            { Kind: ParticipantKind.Person, Key: null, TlsKey: null, TokenHash.Length: 64 } => TokenHash.All(char.IsAsciiHexDigitLower),
            _ => false,
        };
}

internal static class ParticipantKinds
{
    public static string Word(this ParticipantKind kind) => kind.ToString().ToLowerInvariant();

    public static ParticipantKind Kind(this RosterEntry entry) =>
        entry switch
        {
            { IsServer: true } => ParticipantKind.Server,
            { IsSpare: true } => ParticipantKind.Spare,
            _ => ParticipantKind.Site,
        };
}
