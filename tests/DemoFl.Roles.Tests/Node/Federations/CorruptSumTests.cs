using System.Runtime.InteropServices;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Real federations in which a bit of an upload flips.</summary>
[Slow]
public sealed class CorruptSumTests
{
    /// <summary>In rotating mode only the leaders' sums reach the server.</summary>
    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    [InlineData(Layout.Plain)]
    internal async Task Run_OneBitFlips_WarnsAndRepeatsTheRound(Layout layout)
    {
        await using var federation = await Federation.StartAsync(Rules.Of(nodes: 3, rounds: 1, layout));
        await using var wire = new FlippingWire(federation.Address, flips: 1);
        Join(federation, wire);
        await federation.CompleteAsync();

        var aborted = Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Aborted>());
        Assert.Contains("does not match its checksum", aborted.Reason, StringComparison.Ordinal);
        AssertWarned(federation);
        federation.AssertMoved(rounds: 1);
    }

    [Fact]
    public async Task Run_ABitFlipsInEveryRound_FailsWithoutACommit()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, rounds: 1, Layout.Rotating) with { MaxConsecutiveAborts = 2 });
        await using var wire = new FlippingWire(federation.Address, flips: int.MaxValue);
        Join(federation, wire);

        Assert.Contains("does not match its checksum", await federation.FinishAsync(succeeded: false), StringComparison.Ordinal);
        Assert.Null(federation.Server.NewestCheckpoint);
    }

    [Fact]
    public async Task Run_WithARobustRule_LeavesTheCorruptUpdateOut()
    {
        var job = Rules.JobOf(Rules.Of(nodes: 3, rounds: 1, Layout.Plain) with { MaxConsecutiveAborts = 1 }) with
        {
            Rule = training => new RuledTraining(training, AggregationRule.Parse("median")!),
        };
        await using var federation = await Federation.StartAsync(job);
        await using var wire = new FlippingWire(federation.Address, flips: int.MaxValue);
        Join(federation, wire);
        await federation.CompleteAsync();

        AssertWarned(federation);
        federation.AssertMoved(rounds: 1);
    }

    private static void Join(Federation federation, FlippingWire wire) =>
        federation.JoinAll(3, (options, i) => i == 0 ? options with { Server = wire.Address } : options);

    private static void AssertWarned(Federation federation) =>
        Assert.Contains(federation.Events.All.OfType<CoordinatorEvent.Warning>(), warning => warning.Diagnostic.Code == "sum-corrupt");

    /// <summary>Flips the lowest bit of a node's first uploads.</summary>
    private sealed class FlippingWire(Uri server, int flips) : LocalWire(server)
    {
        /// <summary>The end of a gRPC message's length, then the tag and length of a piece of 15 words.</summary>
        private const ulong PieceHeader = 0x00_00_00_3E_12_3C;

        private int _left = flips;

        protected override Action<ReadOnlyMemory<byte>> Follow(bool isToServer)
        {
            ulong recent = 0;
            return bytes =>
            {
                foreach (ref byte next in MemoryMarshal.AsMemory(bytes).Span)
                {
                    if (isToServer && (recent & 0xFFFF_FFFF_FFFF) == PieceHeader && Interlocked.Decrement(ref _left) >= 0)
                    {
                        next ^= 1;
                    }

                    recent = (recent << 8) | next;
                }
            };
        }
    }
}
