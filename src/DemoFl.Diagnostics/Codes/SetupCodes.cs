namespace DemoFl.Diagnostics;

internal static class SetupCodes { }
