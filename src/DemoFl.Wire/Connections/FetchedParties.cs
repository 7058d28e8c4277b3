using System.Diagnostics.CodeAnalysis;
using DemoFl.Protocol;
using Google.Protobuf;

namespace DemoFl.Node.Connections;

/// <summary>The ids of a round's parties, where they are too many to be told: one node fetches them for all that share its connections. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing.")]
public sealed class FetchedParties
{
    private readonly SemaphoreSlim _turn = new(1);
    private (RunId Run, ulong Round, ByteString Ids)? _last;

    /// <summary>The ids, one behind the other.</summary>
    /// <param name="run">The run.</param>
    /// <param name="round">The round.</param>
    /// <param name="fetch">Asks the server; called unless another node has just done so. What it throws is the caller's alone: the next one asks again.</param>
    /// <param name="cancellation">Gives up waiting for another node.</param>
    public async Task<ByteString> OfAsync(RunId run, ulong round, Func<Task<ByteString>> fetch, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            if (_last is not { } last || (last.Run, last.Round) != (run, round))
            {
                _last = last = (run, round, await fetch());
            }

            return last.Ids;
        }
        finally
        {
            _turn.Release();
        }
    }
}
