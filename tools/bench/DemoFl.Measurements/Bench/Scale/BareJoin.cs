using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Baseline for joining: the minimum message exchange over stock gRPC, without parsing, signing or sealing.</summary>
internal sealed class BareJoin(Uri server) : IDisposable
{
    /// <summary>Round trips to the server: join and challenge, proof and admission, key offers and readiness.</summary>
    private const int WithServer = 3;

    private readonly BareEcho _control = new(server),
        _link = new(server);

    /// <summary>Opens both connections and does the round trips to the server and to each leader.</summary>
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
