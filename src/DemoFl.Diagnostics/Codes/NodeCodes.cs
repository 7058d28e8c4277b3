namespace DemoFl.Diagnostics;

internal static class NodeCodes { }
