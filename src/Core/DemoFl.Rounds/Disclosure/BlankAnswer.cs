using DemoFl.Sharing;

namespace DemoFl.Rounds;

/// <summary>An answer of zeros, which costs no budget. A first round of these finds every refusal before any party reveals data.</summary>
internal sealed class BlankAnswer : PartyAnswer
{
    /// <inheritdoc/>
    public override void Write(RingVector vector, RingVector lanes) { }
}
