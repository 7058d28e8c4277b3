using System.Text.Json;
using DemoFl.Measurements.Bench.Streams;
using Grpc.Core;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Client process of a bare server: generates the parties' traffic, or answers heartbeats like a leader.</summary>
internal sealed class BareRole : IWorkerRole
{
    private readonly List<double> _beats = [];
    private CancellationTokenSource? _stop;
    private TaskCompletionSource _first = new();
    private Task _answering = Task.CompletedTask;

    /// <param name="Server">The server's address.</param>
    /// <param name="Parties">Each on a connection of its own.</param>
    /// <param name="Pieces">Chunks that each party downloads and uploads per round.</param>
    /// <param name="Rounds">Number of rounds.</param>
    public sealed record Traffic(Uri Server, int Parties, int Pieces, int Rounds);

    /// <param name="Server">The server's address.</param>
    /// <param name="Parties">Each opens two connections, and has a key with each leader.</param>
    /// <param name="Leaders">N_l.</param>
    public sealed record Crowd(Uri Server, int Parties, int Leaders);

    public Task<object>? Answer(string question, JsonElement about) =>
        question switch
        {
            "join" => JoinAsync(about.Deserialize<Crowd>()!),
            "rush" => RushAsync(about.Deserialize<Traffic>()!),
            "attend" => Attend(about.Deserialize<Uri>()!),
            "leave" => LeaveAsync(),
            _ => null,
        };

    public async ValueTask DisposeAsync() => await LeaveAsync();

    private static async Task<object> JoinAsync(Crowd crowd)
    {
        using var keys = new BareKeys();
        List<IDisposable> opened = [];
        await Rush.OpenAsync(0, crowd.Parties, _ => BareJoin.OpenAsync(crowd.Server, crowd.Leaders), opened);
        for (int i = 0; i < crowd.Parties; i++)
            keys.Prove();
        for (int i = 0; i < crowd.Parties * crowd.Leaders; i++)
            keys.Answer();
        double seconds = Environment.CpuUsage.TotalTime.TotalSeconds;
        opened.ForEach(o => o.Dispose());
        return seconds;
    }

    private static async Task<object> RushAsync(Traffic traffic)
    {
        BareFlow[] parties = [.. Enumerable.Range(0, traffic.Parties).Select(_ => new BareFlow(traffic.Server))];
        for (int i = 0; i < traffic.Rounds; i++)
        {
            await Task.WhenAll(
                parties.Select(async party =>
                {
                    await party.DownloadAsync(traffic.Pieces);
                    await party.UploadAsync(traffic.Pieces);
                })
            );
        }

        Array.ForEach(parties, p => p.Dispose());
        return true;
    }

    private Task<object> Attend(Uri server)
    {
        _stop = new CancellationTokenSource();
        _first = new TaskCompletionSource();
        _answering = AnswerBeatsAsync(server, _stop.Token);
        return Task.FromResult<object>(true);
    }

    /// <summary>Stops and returns the heartbeat round-trip times in seconds; at least one.</summary>
    private async Task<object> LeaveAsync()
    {
        if (_stop is not null)
            await Task.WhenAny(_first.Task, _answering);
        _stop?.Cancel();
        await _answering;
        _stop?.Dispose();
        double[] beats = [.. _beats];
        _stop = null;
        _answering = Task.CompletedTask;
        _beats.Clear();
        return beats;
    }

    private async Task AnswerBeatsAsync(Uri server, CancellationToken stop)
    {
        using var channel = Connection.OpenChannel(server);
        using var beats = new Flow.FlowClient(channel).Attend(cancellationToken: stop);
        try
        {
            while (await beats.ResponseStream.MoveNext(stop))
            {
                if (beats.ResponseStream.Current.Seconds is > 0 and var seconds)
                {
                    _beats.Add(seconds);
                    _first.TrySetResult();
                }

                await beats.RequestStream.WriteAsync(new Piece(), stop);
            }
        }
        catch (Exception e) when (stop.IsCancellationRequested && e is RpcException or OperationCanceledException)
        {
            // Asked to leave.
        }
    }
}
