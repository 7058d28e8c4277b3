using DemoFl.Consent;
using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>A party's update of one round as it leaves: encoded and masked, and kept as those bytes until the round closes.</summary>
internal sealed class PreparedUpdate(RingVector vector, RingVector lanes, SpareVectors spares)
{
    /// <summary>What travels: ring words, or float32 in the plain layout.</summary>
    public RingVector Words => vector;

    public ReadOnlyMemory<byte> Lanes => lanes.Memory;

    /// <summary>Clears the bytes; the vector may serve another round then.</summary>
    public void Clear()
    {
        spares.Return(vector);
        lanes.Clear();
    }
}

/// <summary>An update with the permit to send it to one receiver.</summary>
internal sealed record PermittedUpdate(PreparedUpdate Update, Permit Permit);
