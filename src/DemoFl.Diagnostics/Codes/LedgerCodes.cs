namespace DemoFl.Diagnostics;

internal static class LedgerCodes { }
