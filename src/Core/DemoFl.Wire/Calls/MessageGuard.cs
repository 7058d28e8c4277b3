using System.Buffers;
using Google.Protobuf.Reflection;

namespace DemoFl.Wire;

/// <summary>
/// Looks at a protobuf message before it is parsed. Google.Protobuf adds a nested message's length to its own place in 32 bits: one that
/// claims almost 2 GiB passes for a negative number, and what lies in it is believed without a look at what is there. Eleven bytes make the parser
/// allocate as much as they like. And it copies all that a oneof holds whenever the same field of it comes again: a quarter of a mebibyte in pieces of four
/// bytes takes it most of a minute. Thread-safe.
/// </summary>
internal static class MessageGuard
{
    /// <summary>As deep as the parser goes.</summary>
    private const int MaxDepth = 100;

    /// <summary>
    /// An empty list element takes two bytes, and parsing it up to 500. An honest message has only a few. Any other element takes at least
    /// four bytes, so this limit halves what a message can make the parser allocate.
    /// </summary>
    private const int MaxEmptyElements = 4096;

    private const int VarintType = 0, Fixed64Type = 1, LengthType = 2, BeginType = 3, EndType = 4, Fixed32Type = 5;

    /// <summary>
    /// Whether every length lies within what holds it, no nested message of a oneof comes in pieces, and few list elements are empty.
    /// What is otherwise was damaged, or written by hand.
    /// </summary>
    public static bool Holds(MessageDescriptor type, ReadOnlySequence<byte> message)
    {
        int empties = 0;
        return Holds(type, message, 0, ref empties);
    }

    private static bool Holds(MessageDescriptor type, ReadOnlySequence<byte> message, int depth, ref int empties)
    {
        var rest = new SequenceReader<byte>(message);
        int groups = 0;
        FieldDescriptor? chosen = null;
        while (!rest.End)
        {
            if (!TryReadVarint(ref rest, out ulong tag) || !HoldsField(type, ref rest, tag, ref groups, ref chosen, depth, ref empties))
            {
                return false;
            }
        }

        return groups == 0;
    }

    private static bool HoldsField(
        MessageDescriptor type, ref SequenceReader<byte> rest, ulong tag, ref int groups, ref FieldDescriptor? chosen, int depth,
        ref int empties)
    {
        switch ((int)(tag & 7))
        {
            case VarintType:
                return TryReadVarint(ref rest, out _);
            case Fixed64Type:
                return TrySkip(ref rest, sizeof(ulong));
            case Fixed32Type:
                return TrySkip(ref rest, sizeof(uint));
            case BeginType:
                return ++groups + depth <= MaxDepth;
            case EndType:
                return --groups >= 0;
            case LengthType when TryReadVarint(ref rest, out ulong length) && length <= (ulong)rest.Remaining:
                // What is in a group is numbered by the group, which no type here has.
                var field = groups == 0 && tag >> 3 <= int.MaxValue ? type.FindFieldByNumber((int)(tag >> 3)) : null;
                if (field is { FieldType: FieldType.Message, RealContainingOneof: not null })
                {
                    if (field == chosen)
                    {
                        return false;
                    }

                    chosen = field;
                }

                empties += length == 0 && field is { FieldType: FieldType.Message, IsRepeated: true } ? 1 : 0;
                if (empties > MaxEmptyElements)
                {
                    return false;
                }

                bool holds = field?.FieldType != FieldType.Message
                    || (depth < MaxDepth && Holds(field.MessageType, rest.UnreadSequence.Slice(0, (long)length), depth + 1, ref empties));
                rest.Advance((long)length);
                return holds;
            default:
                return false;
        }
    }

    private static bool TrySkip(ref SequenceReader<byte> rest, int count)
    {
        bool there = rest.Remaining >= count;
        rest.Advance(there ? count : 0);
        return there;
    }

    private static bool TryReadVarint(ref SequenceReader<byte> rest, out ulong value)
    {
        value = 0;
        for (int shift = 0; shift < 64 && rest.TryRead(out byte next); shift += 7)
        {
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }
}
