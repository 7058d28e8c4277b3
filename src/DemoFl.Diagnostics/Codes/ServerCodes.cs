namespace DemoFl.Diagnostics;

internal static class ServerCodes { }
