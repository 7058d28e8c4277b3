namespace DemoFl.Protocol;

/// <summary>The way in which the leaders' sums of a round reach the coordinator. The numbers are those on the wire.</summary>
internal enum ReleasePath
{
    /// <summary>Parties announce fresh nonces, and each leader uploads its sum after the leaders have agreed on B.</summary>
    Separate = 0,

    /// <summary>Each leader uploads its sum in advance, under a lock, and sends the key after the leaders have agreed on B.</summary>
    Locked = 1,

    /// <summary>The request admits only one B, so the key is the last frame of each leader's upload.</summary>
    Immediate = 2,
}
