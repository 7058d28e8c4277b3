namespace DemoFl.Measurements;

/// <summary>A measurement failed; the message says what to do.</summary>
internal sealed class MeasurementException(string message) : Exception(message);
