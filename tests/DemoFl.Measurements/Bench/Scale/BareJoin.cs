using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>The words that a party cannot but exchange until it has keys, over gRPC as it comes; none is read, signed or sealed.</summary>
internal sealed class BareJoin(Uri server) : IDisposable
{
    /// <summary>The join for a challenge, the proof for the admission, and offers for the word that there are keys.</summary>
    private const int WithServer = 3;

    private readonly BareTalk _control = new(server), _link = new(server);

    /// <summary>Opens both connections, talks to the server, and gives each leader an answer for a confirmation.</summary>
    public static async Task<IDisposable> OpenAsync(Uri server, int leaders)
    {
        var join = new BareJoin(server);
        await join._control.ExchangeAsync(atOnce: 1, WithServer);
        await join._link.ExchangeAsync(leaders, times: 1);
        return join;
    }

    public void Dispose()
    {
        _control.Dispose();
        _link.Dispose();
    }
}
