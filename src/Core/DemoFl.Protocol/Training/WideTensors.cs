namespace DemoFl.Protocol;

/// <summary>Small tensors whose exact update is sent in 64 bits, as aggregated counters. None by default.</summary>
/// <param name="Indices">Their positions in the model's list of tensors.</param>
/// <param name="Values">Their total number of values.</param>
internal readonly record struct WideTensors(ValueList<int> Indices, int Values)
{
    /// <summary>The most values; counters travel in one message, and stay in the server's memory.</summary>
    public const int MaxValues = 32_768;
}
