namespace DemoFl.Coordinator.Vectors;

/// <summary>A vector is not acceptable in the round's current state; the message says why.</summary>
internal sealed class VectorRefusedException(string message) : Exception(message);
