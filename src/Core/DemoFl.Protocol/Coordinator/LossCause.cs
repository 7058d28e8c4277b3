namespace DemoFl.Protocol;

/// <summary>What a leader is lost by, for who counts: the reason beside it is for people.</summary>
internal enum LossCause
{
    /// <summary>Its connection ended.</summary>
    Disconnected,

    /// <summary>Its process joined again, without the keys of its slot.</summary>
    Rejoined,

    /// <summary>It answers no more.</summary>
    Silent,

    /// <summary>It refused, or did not do its part.</summary>
    Distrusted,
}
