using DemoFl.Identity;
using DemoFl.Node.Connections;

namespace DemoFl.Hosting.Nodes;

/// <summary>A node process's connections: to the servers of <c>--server</c>, and to those of the newest roster. Thread-safe.</summary>
/// <param name="given">The addresses of <c>--server</c>.</param>
/// <param name="trust">May supply further addresses.</param>
/// <param name="insecure">Whether plaintext beyond this machine is allowed.</param>
/// <param name="connect">Prepares a connection.</param>
internal sealed class ServerDirectory(Uri[] given, ITrustPolicy trust, bool insecure, Func<Uri, ServerConnection> connect) : IDisposable
{
    private readonly Lock _gate = new();

    /// <summary>Also the connections that are no longer listed, because a node may still use one.</summary>
    private readonly Dictionary<Uri, ServerConnection> _opened = [];

    public ServerConnection[] Current
    {
        get
        {
            var listed = ((trust as RosterTrust)?.Servers ?? []).Select(server => server.Url);
            lock (_gate)
            {
                return [.. given.Union(listed.Where(url => url.Scheme == "https" || url.IsLoopback || insecure)).Select(Open)];
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _opened.Values.ToList().ForEach(connection => connection.Dispose());
        }
    }

    private ServerConnection Open(Uri url) => _opened.GetValueOrDefault(url) ?? (_opened[url] = connect(url));
}
