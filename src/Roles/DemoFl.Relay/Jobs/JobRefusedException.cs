namespace DemoFl.Relay.Jobs;

/// <summary>A job's settings do not make a job here; the message says what to change.</summary>
internal sealed class JobRefusedException(string message, Exception? cause = null) : Exception(message, cause);
