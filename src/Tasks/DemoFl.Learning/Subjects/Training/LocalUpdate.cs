using System.Runtime.InteropServices;

namespace DemoFl.Learning;

/// <summary>The outcome of a party's local training, before it is encoded.</summary>
internal sealed class LocalUpdate
{
    /// <summary>W_t.</summary>
    public required ReadOnlyMemory<float> Before { get; init; }

    /// <summary>Whether the array of <see cref="Before"/> belongs to this update alone.</summary>
    public required bool OwnsBefore { get; init; }

    /// <summary>W_i.</summary>
    public required float[] After { get; init; }

    /// <summary>The position of each tensor; empty if the party does not know the model's layout.</summary>
    public required Range[] Tensors { get; init; }

    public required TrainingResult Result { get; init; }

    public required bool HasValidationData { get; init; }

    /// <summary>The array of W_t; null if it is shared.</summary>
    public float[]? OwnBefore => OwnsBefore && MemoryMarshal.TryGetArray(Before, out var array) ? array.Array : null;
}
