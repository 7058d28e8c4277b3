using System.Threading.Channels;
using DemoFl.Sharing.Replicated;

namespace DemoFl.Tests;

/// <summary>An in-process three-party computation that records received messages and counts communication rounds.</summary>
internal sealed class ThreeLeaders
{
    private const int Count = 3;

    private readonly Channel<byte[]>[] _ways = [.. Enumerable.Range(0, Count * Count).Select(_ => Channel.CreateUnbounded<byte[]>())];
    private readonly byte[][] _keys;

    /// <param name="keys">Pairwise 16-byte keys: key i is shared by party i and its predecessor. Random if omitted.</param>
    public ThreeLeaders(params byte[][] keys) =>
        _keys =
            keys.Length == Count
                ? keys
                : [.. Enumerable.Range(0, Count).Select(_ => System.Security.Cryptography.RandomNumberGenerator.GetBytes(16))];

    /// <summary>Each party's received messages, in order.</summary>
    public List<byte[]>[] Received { get; } =
    [
        [],
        [],
        [],
    ];

    /// <summary>Number of communication rounds.</summary>
    public int Rounds => Received.Max(r => r.Count);

    /// <summary>Maximum bytes received by a party.</summary>
    public long BytesEach => Received.Max(r => r.Sum(m => (long)m.Length));

    /// <summary>Runs the same function at all three parties and returns their results.</summary>
    public async Task<T[]> DoAsync<T>(Func<ReplicatedParty, Task<T>> work)
    {
        var parties = Enumerable
            .Range(0, Count)
            .Select(i => new ReplicatedParty(i, new Way(this, i), _keys[i], _keys[(i + 1) % Count]))
            .ToArray();
        try
        {
            return await Task.WhenAll(parties.Select(p => Task.Run(() => TryAsync(p))));
        }
        finally
        {
            Array.ForEach(parties, p => p.Dispose());
        }

        // Close the channels on failure, or the other parties would hang.
        async Task<T> TryAsync(ReplicatedParty party)
        {
            try
            {
                return await work(party);
            }
            catch (Exception e)
            {
                Array.ForEach(_ways, w => w.Writer.TryComplete(e));
                throw e is ChannelClosedException { InnerException: { } cause } ? cause : e;
            }
        }
    }

    /// <summary>Splits numbers into three additive secret shares.</summary>
    public static Int192[][] Split(IReadOnlyList<Int192> numbers, Random random)
    {
        Int192[][] parts =
        [
            .. Enumerable
                .Range(0, Count - 1)
                .Select(_ =>
                    numbers
                        .Select(_ => new Int192((ulong)random.NextInt64(), (ulong)random.NextInt64(), (ulong)random.NextInt64()))
                        .ToArray()
                ),
        ];
        return [.. parts, [.. numbers.Select((x, i) => x - parts[0][i] - parts[1][i])]];
    }

    private sealed class Way(ThreeLeaders all, int index) : IThreeWay
    {
        public async ValueTask<(ReadOnlyMemory<byte> FromPrevious, ReadOnlyMemory<byte> FromNext)> ExchangeAsync(
            byte[]? toPrevious,
            byte[]? toNext,
            bool fromPrevious,
            bool fromNext
        )
        {
            // Real nodes drop empty messages, so the receiver would hang.
            if (toPrevious is [] || toNext is [])
            {
                throw new InvalidOperationException("An empty message was sent.");
            }

            int previous = (index + Count - 1) % Count,
                next = (index + 1) % Count;
            if (toPrevious is not null)
            {
                await all._ways[(index * Count) + previous].Writer.WriteAsync(toPrevious);
            }

            if (toNext is not null)
            {
                await all._ways[(index * Count) + next].Writer.WriteAsync(toNext);
            }

            return (await ReadAsync(previous, fromPrevious), await ReadAsync(next, fromNext));
        }

        private async Task<ReadOnlyMemory<byte>> ReadAsync(int from, bool comes)
        {
            if (!comes)
            {
                return default;
            }

            byte[] message = await all._ways[(from * Count) + index].Reader.ReadAsync();
            all.Received[index].Add(message);
            return message;
        }
    }
}
