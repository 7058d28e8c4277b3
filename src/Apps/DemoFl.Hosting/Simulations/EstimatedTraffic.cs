using DemoFl.Coordinator;
using DemoFl.Coordinator.Storage;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Simulations;

/// <summary>Counts the models, vectors and leaders' sums that a server would have carried. It leaves out the small messages.</summary>
internal sealed class EstimatedTraffic(int leaders, int allParties)
{
    private Hash256? _model;
    private int[] _holders = [];

    public TrafficMeter Meter { get; } = new();

    /// <summary>Counts a round that these parties have answered.</summary>
    public void Count(RoundOrder order, ModelSnapshot model, int[] parties)
    {
        // Parties that were in the last round have its model, or the beginning of a growing one.
        int holders = parties.Intersect(_holders).Count();
        long missing = model.Hash == _model ? 0 : model.LongByteLength - model.Beyond(_model).Offset;
        Meter.Count(Traffic.ModelDown, (holders * missing) + ((parties.Length - holders) * model.LongByteLength));
        _model = model.Hash;
        _holders = parties;

        long vector = order.LongByteLength + (sizeof(long) * order.LaneCount);
        if (order.Delivery.ToLeaders)
        {
            Meter.Count(Traffic.RelayUp, parties.Length * vector);
            Meter.Count(Traffic.RelayDown, parties.Length * vector);
            Meter.Count(Traffic.SumUp, leaders * vector);
            return;
        }

        // A leader that is among the parties uploads its sum and its update as one vector.
        double otherLeaders = leaders * (1 - ((double)parties.Length / allParties));
        Meter.Count(Traffic.VectorUp, parties.Length * vector);
        Meter.Count(Traffic.SumUp, (long)(otherLeaders * vector));
    }
}
