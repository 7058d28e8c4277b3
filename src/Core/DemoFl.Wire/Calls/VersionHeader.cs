using System.Globalization;
using DemoFl.Protocol;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// The protocol version in a call's metadata. A service's clients and the members of a cluster, a federation without a server or a ledger
/// state it at first contact, and every response of a server has it. Nodes state theirs when they join.
/// </summary>
internal static class VersionHeader
{
    /// <summary>The header's name.</summary>
    public const string Name = "demofl-protocol";

    /// <summary>This program's version.</summary>
    public static string Value => JoinStatement.CurrentVersion.ToString(CultureInfo.InvariantCulture);

    /// <summary>Says which side must upgrade; null if the other side has this program's version.</summary>
    /// <param name="stated">The other side's header, or null.</param>
    /// <param name="other">The name of the other side.</param>
    /// <param name="self">The name of this side.</param>
    public static string? Mismatch(string? stated, string other, string self)
    {
        if (stated == Value)
        {
            return null;
        }

        bool isStated = uint.TryParse(stated, NumberStyles.None, CultureInfo.InvariantCulture, out uint version);
        string theirs = isStated ? $"{other} speaks version {version}" : $"{other} states none";
        string outdated = version > JoinStatement.CurrentVersion ? self : other;
        return $"The protocol versions differ: {self} speaks version {Value}, and {theirs}. Upgrade DemoFl at {outdated}.";
    }

    /// <inheritdoc cref="Mismatch(string?, string, string)"/>
    public static string? Mismatch(Metadata headers, string other, string self) => Mismatch(headers.GetValue(Name), other, self);
}
