namespace DemoFl.Chaos;

/// <summary>Where scenarios find what they need. Thread-safe.</summary>
/// <param name="Program">The program under test: <c>demofl.dll</c>, or the single file that users run.</param>
/// <param name="Output">Where progress is told.</param>
/// <param name="Patience">The longest that anything is waited for: far more than it takes, so that only what hangs runs into it.</param>
internal sealed record Workshop(string Program, TextWriter Output, TimeSpan Patience)
{
    private readonly Lock _gate = new();

    /// <summary>The release that a federation is upgraded to where a scenario does that; null for the same.</summary>
    public string? Newer { get; init; }

    /// <summary>Whether folders of federations that failed are kept for whoever looks for the reason.</summary>
    public bool KeepsFailures { get; init; }

    /// <summary>How long scenarios go on that could do so forever.</summary>
    public TimeSpan Length { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long one training takes in <c>long-training</c>.</summary>
    public TimeSpan TrainingTime { get; init; } = TimeSpan.FromSeconds(150);

    /// <summary>What starts a program.</summary>
    public static IReadOnlyList<string> CommandOf(string program) => program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", program] : [program];

    /// <summary>One line of progress, with the time.</summary>
    public void Tell(string line)
    {
        lock (_gate)
        {
            Output.WriteLine($"{DateTime.Now:HH:mm:ss.fff}  {line}");
            Output.Flush();
        }
    }
}
