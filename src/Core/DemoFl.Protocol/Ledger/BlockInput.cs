namespace DemoFl.Protocol;

/// <summary>An input from the host to its <see cref="IBlockMachine"/>.</summary>
internal abstract record BlockInput
{
    private BlockInput() { }

    /// <summary>A deadline has passed.</summary>
    public sealed record Tick : BlockInput;

    /// <summary>A party's message, with its signature already verified.</summary>
    public sealed record Heard(int From, BlockMessage Message) : BlockInput;

    /// <summary>The number of vectors received for the next block.</summary>
    public sealed record Gathered(int Vectors) : BlockInput;

    /// <summary>The block that <see cref="BlockEffect.Write"/> asked for.</summary>
    public sealed record Written(BlockMessage.Found Block) : BlockInput;

    /// <summary>The result of <see cref="BlockEffect.Judge"/>.</summary>
    public sealed record Judged(Hash256 Block, BlockVerdict Verdict) : BlockInput;

    /// <summary>The host has caught up to this committed block.</summary>
    public sealed record Moved(long Height, Hash256 Last) : BlockInput;
}
