using DemoFl.Relay;
using Google.Protobuf;

namespace DemoFl.Coordinator;

/// <summary>Which account a message belongs to.</summary>
internal enum Traffic
{
    VectorUp,
    SumUp,
    RelayUp,
    ControlUp,
    ModelDown,
    RelayDown,
    ControlDown,
}

/// <summary>Counts message bytes. Thread-safe.</summary>
internal sealed class TrafficMeter
{
    private const int FrameHeaderBytes = 5;

    private readonly long[] _bytes = new long[Enum.GetValues<Traffic>().Length];

    public TrafficCount Reading => new(
        Of(Traffic.VectorUp), Of(Traffic.SumUp), Of(Traffic.RelayUp), Of(Traffic.ControlUp), Of(Traffic.ModelDown), Of(Traffic.RelayDown),
        Of(Traffic.ControlDown));

    public void Count(Traffic account, IMessage message) => Count(account, message.CalculateSize());

    /// <summary>Likewise a message of so many bytes.</summary>
    public void Count(Traffic account, long length) => Interlocked.Add(ref _bytes[(int)account], length + FrameHeaderBytes);

    private long Of(Traffic account) => Interlocked.Read(ref _bytes[(int)account]);
}
