namespace DemoFl.Protocol;

/// <summary>
/// A ledger's consensus state machine: <see cref="BlockVoting"/> (Tendermint) or <see cref="BlockWork"/> (proof of work). Sans-I/O:
/// synchronous, single-threaded, deterministic. It handles block hashes; the host handles their contents.
/// </summary>
internal interface IBlockMachine
{
    /// <summary>When the host must next send <see cref="BlockInput.Tick"/>, on the clock of <c>now</c>.</summary>
    TimeSpan NextDeadline { get; }

    /// <summary>Takes one input. <paramref name="now"/> is monotonic. Effects are appended in the order they must happen.</summary>
    void Step(BlockInput input, TimeSpan now, List<BlockEffect> effects);
}
