using DemoFl.Consent;

namespace DemoFl.JobCode;

/// <summary>
/// A dataset that is an address, which approved code queries with its own driver. <see cref="ServiceFile"/> reads it. It is no record,
/// so that nothing prints its password. Immutable.
/// </summary>
internal sealed class DataService
{
    /// <summary>The address that the node connects to.</summary>
    public required string Host { get; init; }

    public required int Port { get; init; }

    /// <summary>The name in the service's certificate, if that is not <see cref="Host"/>; or null.</summary>
    public string? TlsName { get; init; }

    /// <summary>The full path of the certificates by which the code verifies the service, or null.</summary>
    public string? CaFile { get; init; }

    public string? Database { get; init; }

    public string? User { get; init; }

    public string? Password { get; init; }

    /// <summary>Whether a project's jobs wait for the owner too, because the node cannot compare the data with an earlier state.</summary>
    public bool AsksForEachJob { get; init; } = true;

    /// <summary>The full paths of the owner's file and of its password's, which no code may see.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    public string Address => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Stands for the data in approvals, and for a job's duration. A new password leaves it as it is.</summary>
    public string Id => Ask.IdOf($"{Address}\n{Database}\n{User}\n{Password is null}");

    /// <summary>A text of the code's without the password, which a driver's error may quote, also within a URL.</summary>
    public string Redact(string text)
    {
        string[] forms = Password is null ? [] : [Password, Uri.EscapeDataString(Password)];
        return forms.Aggregate(text, (rest, form) => rest.Replace(form, "[password]", StringComparison.Ordinal));
    }
}
