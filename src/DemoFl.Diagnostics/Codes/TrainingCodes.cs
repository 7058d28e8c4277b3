namespace DemoFl.Diagnostics;

internal static class TrainingCodes { }
