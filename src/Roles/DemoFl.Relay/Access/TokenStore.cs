using System.Security.Cryptography;
using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.V1;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Access;

/// <summary>The hashes of a server's named tokens, stored in its folder. In a cluster, a copy of the committed list. Thread-safe.</summary>
internal sealed class TokenStore
{
    public const string FileName = "access-tokens.json";

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly bool _isReplicated;
    private volatile Entry[] _entries;
    private volatile Entry[] _adminTokens = [];

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public TokenStore(ServerSettings settings)
    {
        _path = Path.Combine(settings.Folder, FileName);
        _isReplicated = settings.Colleagues.Count > 0;
        var stored = settings.AdminToken is not null && File.Exists(_path) ? Read(_path) : [];
        _entries = [.. stored.Select(token => new Entry(token, new()))];
    }

    /// <summary>Set once by a cluster's server.</summary>
    public TokenReplicator? Replicator { get; set; }

    /// <summary>Whether a hash is that of another server's admin token; set once by a cluster's server. It grants no access.</summary>
    public Func<ByteString, bool> IsAnnounced { get; set; } = _ => false;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<AccessToken> All => [.. _entries.Select(e => e.Token)];

    /// <summary>False while this server may have missed a revocation.</summary>
    public bool IsCurrent => !_isReplicated || Replicator is { IsCurrent: true };

    /// <summary>The record of a token and the signal of its revocation, or null.</summary>
    public (AccessToken Token, CancellationToken Revoked)? Find(string token)
    {
        var hash = TokenRules.HashOf(token);
        var found = _entries
            .Concat(_adminTokens)
            .FirstOrDefault(e => CryptographicOperations.FixedTimeEquals(e.Token.Sha256.Span, hash.Span));
        return found is null ? null : (found.Token, found.Revocation.Token);
    }

    /// <exception cref="RpcException">Unavailable: this is a cluster's server, but not the coordinator.</exception>
    public void RequireCoordinator()
    {
        if (_isReplicated)
        {
            (Replicator ?? throw TokenReplicator.Starting()).RequireCoordinator();
        }
    }

    /// <summary>Completes when the change is durable and, in a cluster, committed.</summary>
    public Task ChangeAsync(AccessTokenChange change)
    {
        if (_isReplicated)
        {
            return Replicator!.CommitAsync(change);
        }

        lock (_gate)
        {
            Replace(TokenRules.Apply(All, change));
        }

        return Task.CompletedTask;
    }

    /// <summary>Stores a list, and aborts the open calls of tokens that it lacks.</summary>
    public void Replace(IReadOnlyList<AccessToken> tokens)
    {
        lock (_gate)
        {
            if (All.SequenceEqual(tokens))
            {
                return;
            }

            var formatter = new JsonFormatter(JsonFormatter.Settings.Default.WithIndentation());
            byte[] json = Encoding.UTF8.GetBytes(JsonChecksum.Add(formatter.Format(new AccessTokenList { Tokens = { tokens } })) + "\n");
            DurableFile.Write(_path, file => file.Write(json), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _entries = Renew(_entries, tokens);
        }
    }

    /// <summary>Accepts the admin tokens with these hashes, which belong to the cluster's servers, and no earlier ones.</summary>
    public void ShareAdminTokens(IEnumerable<ByteString> hashes) =>
        _adminTokens = Renew(
            _adminTokens,
            hashes.Select(h => new AccessToken
            {
                Name = Caller.Admin,
                Role = AccessRole.Administrator,
                Sha256 = h,
            })
        );

    private static Entry[] Renew(Entry[] before, IEnumerable<AccessToken> tokens)
    {
        Entry[] entries = [.. tokens.Select(token => Known(token) ?? new Entry(token, new()))];
        foreach (var revoked in before.Except(entries))
        {
            // The callbacks run on the thread pool, not under the lock or in the consensus loop.
            _ = revoked.Revocation.CancelAsync();
        }

        return entries;

        // A token that stays keeps the signal that its open calls watch.
        Entry? Known(AccessToken token) => Array.Find(before, entry => entry.Token.Equals(token));
    }

    private List<AccessToken> Read(string path)
    {
        try
        {
            var tokens = new List<AccessToken>();
            string json = JsonChecksum.Verify(File.ReadAllText(path)) ?? throw new FormatException("The checksum does not match.");
            foreach (var token in AccessTokenList.Parser.ParseJson(json).Tokens)
            {
                tokens.Add(TokenRules.Error(tokens, token) is { } error ? throw new FormatException(error) : token);
            }

            return tokens;
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidJsonException or FormatException)
        {
            throw _isReplicated
                ? new InvalidDataException($"{path} is damaged. Remove it, and this server takes the tokens from the cluster's log.", e)
                : new InvalidDataException($"{path} is damaged. Remove it, and create the tokens again with `demofl token create`.", e);
        }
    }

    private sealed record Entry(AccessToken Token, CancellationTokenSource Revocation);
}
