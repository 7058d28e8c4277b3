using DemoFl.Protocol;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>Maps an aggregation mode to the kind of vector uploaded to the coordinator.</summary>
internal static class VectorKinds
{
    /// <summary>The vector kind; null if vectors go to the leaders.</summary>
    public static VectorKind? Of(Delivery delivery)
    {
        if (delivery.ToLeaders)
        {
            return null;
        }

        return delivery.HasLeaders ? VectorKind.Masked : VectorKind.Plain;
    }
}
