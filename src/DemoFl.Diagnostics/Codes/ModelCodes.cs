namespace DemoFl.Diagnostics;

internal static class ModelCodes { }
