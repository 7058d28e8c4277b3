using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning.Tests;

public sealed class StoredStrategyTests
{
    [Theory]
    [InlineData(new byte[] { 7, 8, 9 })]
    [InlineData(new byte[0])]
    public void Read_ACommitRecordThatEndsWithTheMemory_HasWeightsAndMemory(byte[] own)
    {
        var node = new NodeId(Hash256.Of([1]));
        var weights = new StrategyMemory(ImmutableDictionary<NodeId, double>.Empty.Add(node, 0.5), default);
        byte[] record = [.. weights.ToBytes(), .. own];
        var state = new TrainingState(new byte[sizeof(float)], 1, default, moments: null, judged: null) { Beside = record };

        var memory = StrategyMemory.Read(state);

        Assert.Equal(0.5, memory.Weights[node]);
        Assert.Equal(own, memory.Own.ToArray());
    }
}
