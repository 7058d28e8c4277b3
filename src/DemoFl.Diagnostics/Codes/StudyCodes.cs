namespace DemoFl.Diagnostics;

internal static class StudyCodes { }
