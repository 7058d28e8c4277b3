namespace DemoFl.Sharing.Replicated;

/// <summary>
/// One party's replicated secret shares of a vector (Araki et al. 2016): x = x_0 + x_1 + x_2 in Z_2^192, where party i holds x_i and
/// x_(i+1). Any two parties can reconstruct x.
/// </summary>
/// <param name="Own">The shares x_i.</param>
/// <param name="Next">The shares x_(i+1).</param>
internal sealed record SharedNumbers(Int192[] Own, Int192[] Next)
{
    /// <summary>The number of elements.</summary>
    public int Count => Own.Length;

    /// <summary>Element-wise addition.</summary>
    public static SharedNumbers operator +(SharedNumbers a, SharedNumbers b) => a.With(b, static (x, y) => x + y);

    /// <summary>Element-wise subtraction.</summary>
    public static SharedNumbers operator -(SharedNumbers a, SharedNumbers b) => a.With(b, static (x, y) => x - y);

    /// <summary>Multiplication by a public constant.</summary>
    public static SharedNumbers operator *(SharedNumbers a, Int192 factor) => a.Each(x => x * factor);

    /// <summary>Multiplication by a power of two.</summary>
    public static SharedNumbers operator <<(SharedNumbers a, int bits) => a.Each(x => x << bits);

    /// <summary>Gathers elements by index. Indices may repeat.</summary>
    public SharedNumbers At(ReadOnlySpan<int> places)
    {
        var own = new Int192[places.Length];
        var next = new Int192[places.Length];
        for (int i = 0; i < places.Length; i++)
        {
            own[i] = Own[places[i]];
            next[i] = Next[places[i]];
        }

        return new SharedNumbers(own, next);
    }

    /// <summary>Applies a function to each share. The function must be linear.</summary>
    public SharedNumbers Each(Func<Int192, Int192> linear) =>
        new(Array.ConvertAll(Own, x => linear(x)), Array.ConvertAll(Next, x => linear(x)));

    /// <summary>Cuts a sharing of concatenated rows into its rows.</summary>
    internal SharedNumbers[] SplitInto(int rows)
    {
        int length = Count / rows;
        var split = new SharedNumbers[rows];
        for (int row = 0; row < rows; row++)
        {
            int start = row * length;
            var range = start..(start + length);
            split[row] = new SharedNumbers(Own[range], Next[range]);
        }

        return split;
    }

    /// <summary>Describes the size only, never the shares.</summary>
    public override string ToString() => $"{Count} shared numbers";

    private SharedNumbers With(SharedNumbers other, Func<Int192, Int192, Int192> linear)
    {
        if (other.Count != Count)
        {
            throw new ArgumentException($"{Count} numbers do not go with {other.Count}.", nameof(other));
        }

        var own = new Int192[Count];
        var next = new Int192[Count];
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = linear(Own[i], other.Own[i]);
            next[i] = linear(Next[i], other.Next[i]);
        }

        return new SharedNumbers(own, next);
    }
}
