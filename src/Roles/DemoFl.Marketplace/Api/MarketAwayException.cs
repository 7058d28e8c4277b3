namespace DemoFl.Marketplace;

/// <summary>The market's server is temporarily unreachable.</summary>
internal sealed class MarketAwayException(string message, Exception? inner = null) : Exception(message, inner);
