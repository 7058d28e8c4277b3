using System.Globalization;
using System.Text;
using DemoFl.Identity;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>The bounds of the messages about rosters.</summary>
internal static class RosterMessages
{
    public const int MaxStrangers = 64;

    private const string RequestDomain = "roster-request";
    private const string VersionHeader = "demofl-roster-version";

    /// <summary>The headers by which a node names the version of its signed roster; none for version 0.</summary>
    public static Metadata HeadersOf(ulong version) =>
        version == 0 ? [] : new() { { VersionHeader, version.ToString(CultureInfo.InvariantCulture) } };

    /// <summary>The version that a call's headers name, or null.</summary>
    public static ulong? VersionIn(Metadata headers) =>
        ulong.TryParse(headers.GetValue(VersionHeader), NumberStyles.None, CultureInfo.InvariantCulture, out ulong version)
            ? version
            : null;

    /// <exception cref="WireFormatException">The text is longer than any signed roster.</exception>
    public static string Text(string roster) =>
        roster.Length <= SignedRoster.MaxSize
            ? roster
            : throw new WireFormatException($"A roster has at most {SignedRoster.MaxSize} bytes.");

    /// <summary>The organiser's request for one version, so that a replay reveals no other.</summary>
    public static RosterPublication RequestFor(string federation, ulong version, IdentityKey organiser) =>
        new() { Proof = Google.Protobuf.ByteString.CopyFrom(organiser.Sign(RequestDomain, StatementOf(federation, version))) };

    /// <summary>Whether a roster's organiser has asked for it.</summary>
    public static bool IsRequestFor(SignedRoster roster, RosterPublication request)
    {
        byte[] statement = StatementOf(roster.Content.Federation, (ulong)roster.Version);
        return Identity.Signature.Verify(roster.Organiser.Span, RequestDomain, statement, request.Proof.Span);
    }

    /// <summary>A copy without unknown fields, whose names are safe to print.</summary>
    /// <exception cref="WireFormatException">The report exceeds a bound.</exception>
    public static RosterStanding Checked(RosterStanding standing) =>
        new()
        {
            Version = standing.Version,
            Waits = standing.Waits,
            Strangers = { Field.List(standing.Strangers, "roster.strangers", MaxStrangers, Name) },
        };

    /// <summary>The report in words, without its node's name; empty if there is nothing to say.</summary>
    public static string Words(RosterStanding? standing)
    {
        string?[] parts =
        [
            standing is { Strangers.Count: > 0 } ? $"its roster does not list {string.Join(", ", standing.Strangers)}" : null,
            standing is { Waits: true } ? $"its owner has not approved roster version {standing.Version}" : null,
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    private static byte[] StatementOf(string federation, ulong version) => Encoding.UTF8.GetBytes($"{federation} {version}");

    private static string Name(string name) =>
        NodeName.IsValid(name) ? name : throw new WireFormatException($"A node's name must have {NodeName.Rule}.");
}
