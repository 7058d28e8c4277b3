namespace DemoFl.Privacy;

/// <summary>
/// The disclosure log or privacy budget forbids an answer. The message gives the remedy and reveals nothing about the data.
/// </summary>
internal sealed class BookRefusalException(string message) : Exception(message);
