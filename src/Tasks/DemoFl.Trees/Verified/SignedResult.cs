using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>One round's result as the three leaders sign it: an entry of a <see cref="VerifiedLog"/>.</summary>
/// <param name="Trees">Completed boosting rounds after this round.</param>
/// <param name="Next">Number of values in the next answer, without <see cref="Overhead"/>.</param>
/// <param name="Values">Bin edges or decisions, encrypted in a sealed run; the wrapped model key; or nothing.</param>
internal sealed record SignedResult(int Trees, int Next, long[] Values)
{
    /// <summary>Values added to every round's length, which makes room for the signatures in the released vector.</summary>
    public const int Overhead = Fields + SignatureWords + ModelKey.Overhead;

    public const int SignatureWords = (SignatureBytes + sizeof(long) - 1) / sizeof(long);
    public const int SignatureBytes = VerifiedTreeRun.Leaders * IPartyNode.SignatureBytes;

    private const int Fields = 3;

    /// <summary>The run's parties in the first entry; empty in later ones.</summary>
    public ImmutableArray<NodeId> Parties { get; init; } = [];

    /// <summary>The leaders' signatures of <see cref="HashAfter"/>, by slot.</summary>
    public byte[] Signatures { get; init; } = [];

    public static SignedResult FromVector(long[] vector)
    {
        int trees = checked((int)vector[0]);
        int next = checked((int)vector[1]);
        int length = checked((int)vector[2]);
        long[] values = vector.AsSpan(Fields + SignatureWords, length).ToArray();
        var signatures = MemoryMarshal.AsBytes(vector.AsSpan(Fields))[..SignatureBytes];
        return new SignedResult(trees, next, values) { Signatures = signatures.ToArray() };
    }

    public static SignedResult FromJson(JsonNode line)
    {
        int trees = (int)line["trees"]!;
        int next = (int)line["next"]!;
        return new SignedResult(trees, next, JsonLog.Integers(line["values"]!))
        {
            Parties = line["parties"] is { } parties ? JsonLog.Parties(parties) : [],
            Signatures = Convert.FromBase64String((string)line["signatures"]!),
        };
    }

    /// <summary>The next link of the hash chain, which covers the run, its settings and all earlier results.</summary>
    public Hash256 HashAfter(Hash256 previous)
    {
        byte[] parties = [.. Parties.SelectMany(party => party.Value.ToArray())];
        var values = MemoryMarshal.AsBytes(Values.AsSpan());
        return new CanonicalWriter("tree-result").Hash(previous).Bytes(parties).Int32(Trees).Int32(Next).Bytes(values).ToHash();
    }

    public long[] ToVector()
    {
        long[] vector = [Trees, Next, Values.Length, .. new long[SignatureWords], .. Values];
        Signatures.CopyTo(MemoryMarshal.AsBytes(vector.AsSpan(Fields)));
        return vector;
    }

    public byte[] ToLine()
    {
        JsonObject line = [];
        if (!Parties.IsEmpty)
        {
            line["version"] = 2;
            line["parties"] = JsonLog.ToArray(Parties);
        }

        line["trees"] = Trees;
        line["next"] = Next;
        line["values"] = JsonLog.ToArray(Values);
        line["signatures"] = Convert.ToBase64String(Signatures);
        return JsonLog.Line(line);
    }
}
