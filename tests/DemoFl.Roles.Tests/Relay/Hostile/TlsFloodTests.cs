namespace DemoFl.Relay.Tests.Hostile;

/// <summary>The contract over TLS.</summary>
[Slow]
public sealed class TlsFloodTests() : FloodContract(useTls: true);
