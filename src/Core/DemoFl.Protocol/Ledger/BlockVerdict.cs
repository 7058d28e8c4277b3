namespace DemoFl.Protocol;

/// <summary>The result of validating a block by recomputation.</summary>
internal enum BlockVerdict
{
    /// <summary>Valid: the result follows from the block's vectors.</summary>
    Right = 1,

    /// <summary>Valid, but omits this party's vector, which was sent in time.</summary>
    Incomplete,

    /// <summary>Invalid.</summary>
    Wrong,

    /// <summary>No peer currently supplies the block.</summary>
    Missing,
}
