using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace DemoFl.Cli.OwnerPage;

/// <summary>
/// The sessions of the owner's page. A session travels in a header, because a browser would also send a cookie to every other port of the
/// host. It ends with its lifetime, its steward's key or the process. Thread-safe.
/// </summary>
internal sealed class PageSessions(Stewards stewards, TimeProvider clock)
{
    public const string Header = "DemoFl-Session";

    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(8);

    private readonly ConcurrentDictionary<string, Session> _sessions = new();

    /// <summary>Returns a new session's token; null if the key is nobody's.</summary>
    public string? SignIn(string key)
    {
        string hash = Stewards.HashOf(key);
        if (stewards.Find(hash) is null)
        {
            return null;
        }

        foreach (var expired in _sessions.Where(entry => entry.Value.End <= clock.GetUtcNow()))
        {
            _sessions.TryRemove(expired);
        }

        string token = RandomNumberGenerator.GetHexString(64);
        _sessions[token] = new Session(hash, clock.GetUtcNow() + Lifetime);
        return token;
    }

    public void SignOut(string token) => _sessions.TryRemove(token, out _);

    /// <summary>The steward's name; null unless the session is valid.</summary>
    public string? StewardOf(string token) =>
        _sessions.TryGetValue(token, out var session) && clock.GetUtcNow() < session.End ? stewards.Find(session.KeyHash) : null;

    private sealed record Session(string KeyHash, DateTimeOffset End);
}
