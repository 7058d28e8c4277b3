namespace DemoFl.Sharing.Replicated;

/// <summary>Replicated XOR shares of bits, 64 per word: b = b_0 ^ b_1 ^ b_2, where party i holds b_i and b_(i+1).</summary>
/// <param name="Own">b_i.</param>
/// <param name="Next">b_(i+1).</param>
internal sealed record SharedBits(ulong[] Own, ulong[] Next)
{
    /// <summary>Exclusive or.</summary>
    public static SharedBits operator ^(SharedBits a, SharedBits b)
    {
        var own = new ulong[a.Own.Length];
        var next = new ulong[a.Own.Length];
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = a.Own[i] ^ b.Own[i];
            next[i] = a.Next[i] ^ b.Next[i];
        }

        return new SharedBits(own, next);
    }

    /// <summary>A slice of the words.</summary>
    public SharedBits this[Range words] => new(Own[words], Next[words]);

    /// <summary>Concatenates sharings.</summary>
    public static SharedBits Joined(params IReadOnlyList<SharedBits> parts) =>
        new([.. parts.SelectMany(p => p.Own)], [.. parts.SelectMany(p => p.Next)]);

    /// <summary>Describes the size only, never the shares.</summary>
    public override string ToString() => $"{Own.Length} words of shared bits";
}
