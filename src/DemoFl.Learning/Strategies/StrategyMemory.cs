using System.Buffers.Binary;
using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Strategy state stored with the model. Format: entry count, (node id, weight) entries, then the strategy's own bytes.</summary>
/// <param name="Weights">Selection weights by node.</param>
/// <param name="Own">Opaque state of the strategy.</param>
internal sealed record StrategyMemory(ImmutableDictionary<NodeId, double> Weights, ReadOnlyMemory<byte> Own)
{
    private const int EntryLength = Hash256.Size + sizeof(double);

    public static StrategyMemory Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return new StrategyMemory(ImmutableDictionary<NodeId, double>.Empty, default);
        }

        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span);
        var entries = bytes.Slice(sizeof(int), checked(count * EntryLength));
        var weights = ImmutableDictionary.CreateBuilder<NodeId, double>();
        for (int i = 0; i < count; i++)
        {
            var entry = entries.Span.Slice(i * EntryLength, EntryLength);
            var node = new NodeId(new Hash256(entry[..Hash256.Size]));
            weights.Add(node, BinaryPrimitives.ReadDoubleLittleEndian(entry[Hash256.Size..]));
        }

        return new StrategyMemory(weights.ToImmutable(), bytes[(sizeof(int) + entries.Length)..]);
    }

    /// <exception cref="UnusableSumException">The state is too large, or a weight is negative or not finite.</exception>
    public static StrategyMemory Of(StrategyRound round)
    {
        if (round.Memory.Length > StrategyRound.MaxMemory)
        {
            throw new UnusableSumException(
                $"the strategy wants to keep {round.Memory.Length:N0} bytes; at most {StrategyRound.MaxMemory:N0} are kept"
            );
        }

        foreach (var (node, weight) in round.Weights)
        {
            if (!double.IsFinite(weight) || weight < 0)
            {
                throw new UnusableSumException($"the strategy gives {node} the weight {weight}; it must be 0 or more");
            }
        }

        return new StrategyMemory(round.Weights.Where(w => w.Value != 1).ToImmutableDictionary(), round.Memory);
    }

    public byte[] ToBytes()
    {
        byte[] bytes = new byte[sizeof(int) + (Weights.Count * EntryLength) + Own.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Weights.Count);
        var rest = bytes.AsSpan(sizeof(int));
        foreach (var (node, weight) in Weights.OrderBy(w => w.Key.Value))
        {
            node.Value.ToArray().CopyTo(rest);
            BinaryPrimitives.WriteDoubleLittleEndian(rest[Hash256.Size..], weight);
            rest = rest[EntryLength..];
        }

        Own.Span.CopyTo(rest);
        return bytes;
    }

    /// <summary>Attaches the strategy's selection weights to the next training round.</summary>
    public static NextStep Weigh(NextStep next, SubjectState state) =>
        next is NextStep.Ask { Question: TrainingQuestion question } && state is TrainingState { Beside.IsEmpty: false } current
            ? new NextStep.Ask(
                question with
                {
                    Weights = Read(current.Beside).Weights,
                    IfSkipped = question.IfSkipped is { } skipped ? Weigh(skipped, state) : null,
                }
            )
            : next;
}
