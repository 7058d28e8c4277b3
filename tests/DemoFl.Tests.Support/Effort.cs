namespace DemoFl.Tests;

/// <summary>How much of a sweep a test makes: a fixed sample in CI, and all of it under <c>scripts/test --exhaustive</c>.</summary>
internal static class Effort
{
    public static bool IsExhaustive { get; } = Environment.GetEnvironmentVariable("DEMOFL_EXHAUSTIVE") is { Length: > 0 };

    public static T Of<T>(T sample, T exhaustive) => IsExhaustive ? exhaustive : sample;
}
