using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Strategy state stored with the model. The commit record has the entry count and the (node id, weight) entries. The strategy's own bytes
/// take the place of a server optimiser's <see cref="Moments"/>, which are stored, replicated and backed up like the model.
/// </summary>
/// <param name="Weights">Selection weights by node.</param>
/// <param name="Own">Opaque state of the strategy.</param>
internal sealed record StrategyMemory(ImmutableDictionary<NodeId, double> Weights, ReadOnlyMemory<byte> Own)
{
    private const int EntryLength = Hash256.Size + sizeof(double);

    /// <summary>The bit of the entry count that holds <see cref="IsByName"/>.</summary>
    private const int ByNameBit = 1 << 30;

    /// <summary>The size of the largest <see cref="ToMoments"/>.</summary>
    public const long MaxStoredBytes = sizeof(int) + StrategyRound.MaxMemory;

    /// <inheritdoc cref="StrategyRound.WeighsByName"/>
    public bool IsByName { get; init; }

    /// <summary>The layout of the stored bytes, as that many float32 words.</summary>
    public static ParameterLayout LayoutOf(int words) => new([new TensorShape("strategy.memory", [words])]);

    /// <summary>Whether the state's record begins with weights. Each step of a strategy leaves their count, even if it is 0.</summary>
    public static bool IsIn(TrainingState state)
    {
        var record = state.Beside.Span;
        return BinaryPrimitives.TryReadInt32LittleEndian(record, out int count) && (count & ~ByNameBit) <= record.Length / EntryLength;
    }

    public static StrategyMemory Read(TrainingState state)
    {
        var weights = WeightsIn(state.Beside);
        bool isByName = !state.Beside.IsEmpty && (BinaryPrimitives.ReadInt32LittleEndian(state.Beside.Span) & ByNameBit) != 0;
        if (state.Moments is not { } moments)
        {
            return new StrategyMemory(weights, StoredStrategy.MemoryIn(state.Beside, weights.Count)) { IsByName = isByName };
        }

        var stored = MemoryMarshal.AsBytes(moments.Values);
        byte[] own = stored.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(stored)).ToArray();
        GC.KeepAlive(moments);
        return new StrategyMemory(weights, own) { IsByName = isByName };
    }

    /// <summary>The length of a commit record with this many weights.</summary>
    public static int LengthOf(int weights) => sizeof(int) + (weights * EntryLength);

    private static ImmutableDictionary<NodeId, double> WeightsIn(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return ImmutableDictionary<NodeId, double>.Empty;
        }

        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span) & ~ByNameBit;
        var entries = bytes.Slice(sizeof(int), checked(count * EntryLength));
        var weights = ImmutableDictionary.CreateBuilder<NodeId, double>();
        for (int i = 0; i < count; i++)
        {
            var entry = entries.Span.Slice(i * EntryLength, EntryLength);
            var node = new NodeId(new Hash256(entry[..Hash256.Size]));
            weights.Add(node, BinaryPrimitives.ReadDoubleLittleEndian(entry[Hash256.Size..]));
        }

        return weights.ToImmutable();
    }

    /// <summary>The refusal of a weight that would have no effect.</summary>
    public static UnusableSumException UnknownParty(string party) =>
        UnusableSumException.Refusal(
            $"the strategy gives a weight to '{party}', which is no party of this run. Use the parties' names or ids, which are "
                + "round.names and round.asked in Python"
        );

    /// <summary>The memory that a step has left, after this one.</summary>
    /// <exception cref="UnusableSumException">The state is too large, or a weight is negative, not finite or of nobody.</exception>
    public StrategyMemory After(StrategyRound round)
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

            // A party with an earlier weight may be away since the server has restarted.
            if (!Weights.ContainsKey(node) && round.Names is { } names && names.NameOf(node) is null)
            {
                throw UnknownParty($"{node}");
            }
        }

        var weights = round.Weights.Where(w => w.Value != 1).ToImmutableDictionary();
        return new StrategyMemory(weights, round.Memory) { IsByName = round.WeighsByName };
    }

    /// <summary>The weights, for the commit record.</summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[LengthOf(Weights.Count)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, IsByName ? Weights.Count | ByNameBit : Weights.Count);
        var rest = bytes.AsSpan(sizeof(int));
        foreach (var (node, weight) in Weights.OrderBy(w => w.Key.Value))
        {
            node.Value.ToArray().CopyTo(rest);
            BinaryPrimitives.WriteDoubleLittleEndian(rest[Hash256.Size..], weight);
            rest = rest[EntryLength..];
        }

        return bytes;
    }

    /// <summary>The length of the strategy's own bytes, then those bytes padded to a word; null if there are none.</summary>
    public Moments? ToMoments()
    {
        if (Own.IsEmpty)
        {
            return null;
        }

        float[] words = new float[1 + ((Own.Length + sizeof(float) - 1) / sizeof(float))];
        var stored = MemoryMarshal.AsBytes(words.AsSpan());
        BinaryPrimitives.WriteInt32LittleEndian(stored, Own.Length);
        Own.Span.CopyTo(stored[sizeof(int)..]);
        return new Moments(LayoutOf(words.Length), words);
    }

    /// <summary>Attaches the strategy's selection weights to the next training round.</summary>
    public static NextStep Weigh(NextStep next, SubjectState state) =>
        next is NextStep.Ask { Question: TrainingQuestion question } && state is TrainingState { Beside.IsEmpty: false } current
            ? new NextStep.Ask(
                question with
                {
                    Weights = WeightsIn(current.Beside),
                    IfSkipped = question.IfSkipped is { } skipped ? Weigh(skipped, state) : null,
                }
            )
            : next;
}
