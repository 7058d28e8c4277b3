namespace DemoFl.Diagnostics;

internal static class TableCodes { }
