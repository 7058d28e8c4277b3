namespace DemoFl.Simulation;

/// <summary>A ledger party, honest or Byzantine, as its peers see it.</summary>
internal interface ILedgerMember : ITroubled
{
    /// <summary>Receives a peer's vector for the block after the given one.</summary>
    void TakeVector(int from, Hash256 last);

    void Hear(int from, BlockMessage message);

    /// <summary>Whether the party serves a block's contents.</summary>
    bool Gives(Hash256 block);

    /// <summary>The party's blocks after the given one, in order; empty if that block is unknown.</summary>
    IReadOnlyList<SimulatedBlock> Behind(Hash256 last);
}
