using System.Diagnostics;

namespace DemoFl.Relay.Telemetry;

/// <summary>Where the coordinator's spans come from, for the life of the process.</summary>
internal static class RelaySource
{
    public static readonly ActivitySource Spans = new(RelayMeter.Name);
}
