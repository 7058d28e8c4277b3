namespace DemoFl.Diagnostics;

internal static class TrainerCodes { }
