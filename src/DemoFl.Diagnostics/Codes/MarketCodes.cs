namespace DemoFl.Diagnostics;

internal static class MarketCodes { }
