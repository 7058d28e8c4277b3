namespace DemoFl.Diagnostics;

/// <summary>
/// Collects the diagnostics of one host: a command, or a call of the C# API. It drops repeats and marks the ignored codes. Nothing that it
/// takes is sent to another machine, or stored with a job on a server. Thread-safe.
/// </summary>
/// <param name="show">Presents a diagnostic that is new and not ignored.</param>
internal sealed class DiagnosticSink(Action<Diagnostic> show)
{
    /// <summary>A host that runs for months forgets its oldest diagnostics beyond this number.</summary>
    public const int Capacity = 10_000;

    private static readonly AsyncLocal<DiagnosticSink?> OfFlow = new();

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<(string Code, string Subject), Entry> _entries = [];
    private int _job;

    /// <summary>
    /// The sink of the caller and of the work that it starts; null in a program that uses the libraries without a host. A web server's
    /// handlers do not inherit it, so they keep the one that was current at the server's start.
    /// </summary>
    public static DiagnosticSink? Current
    {
        get => OfFlow.Value;
        set => OfFlow.Value = value;
    }

    /// <summary>Receives every new diagnostic, including ignored ones and those that the caller prints itself.</summary>
    public Action<Diagnostic>? Recorded { get; init; }

    /// <summary>The codes that are recorded, but neither shown nor counted as warnings.</summary>
    public IReadOnlyCollection<string> Ignored { get; init; } = [];

    /// <summary>The latest diagnostic of each code and subject with its time, oldest first.</summary>
    public Entry[] Entries
    {
        get
        {
            lock (_gate)
            {
                return [.. _entries.Values];
            }
        }
    }

    public Diagnostic[] All => [.. Entries.Select(entry => entry.Diagnostic)];

    /// <summary>Those of the current job as their origins made them, for a record that does not depend on the ignored codes.</summary>
    public Diagnostic[] OfJob =>
        [.. Entries.Where(entry => entry.Job == _job).Select(entry => entry.Diagnostic with { IsIgnored = false })];

    /// <summary>Adds those that are not null to the current sink.</summary>
    public static void Report(params IEnumerable<Diagnostic?> diagnostics)
    {
        foreach (var diagnostic in diagnostics.OfType<Diagnostic>())
        {
            Current?.Add(diagnostic);
        }
    }

    /// <summary>Reports even a repeat, for an origin that has its own pace, such as a monthly reminder or a file's next version.</summary>
    public static void ReportAgain(Diagnostic diagnostic)
    {
        Current?.Withdraw(diagnostic);
        Current?.Add(diagnostic);
    }

    /// <summary>Records in the current sink, for a caller that prints the diagnostic within its own output if this returns true.</summary>
    public static bool Admit(Diagnostic diagnostic) => Current?.Record(diagnostic) ?? true;

    /// <summary>Records a diagnostic, and shows it unless it is a repeat or ignored.</summary>
    public void Add(Diagnostic diagnostic) => TryAdd(diagnostic);

    /// <summary>Like <see cref="Add"/>, and returns whether the diagnostic was shown.</summary>
    public bool TryAdd(Diagnostic diagnostic)
    {
        if (!Record(diagnostic))
        {
            return false;
        }

        show(diagnostic);
        return true;
    }

    /// <summary>Records a diagnostic without showing it. Returns false if it is a repeat or ignored.</summary>
    public bool Record(Diagnostic diagnostic)
    {
        diagnostic = diagnostic with { IsIgnored = Ignored.Contains(diagnostic.Code) };
        lock (_gate)
        {
            if (_entries.TryGetValue(diagnostic.Key, out var known) && known.Job == _job)
            {
                return false;
            }

            _entries.Remove(diagnostic.Key);
            _entries.Add(diagnostic.Key, new Entry(diagnostic, DateTimeOffset.UtcNow, _job));
            if (_entries.Count > Capacity)
            {
                _entries.RemoveAt(0);
            }
        }

        Recorded?.Invoke(diagnostic);
        return !diagnostic.IsIgnored;
    }

    /// <summary>Begins another job of a host that stays. Nothing in it counts as a repeat of an earlier job's diagnostic.</summary>
    public void BeginJob()
    {
        lock (_gate)
        {
            _job++;
        }
    }

    /// <summary>Removes the diagnostic with this code and subject, which no longer holds.</summary>
    public void Withdraw(Diagnostic diagnostic)
    {
        lock (_gate)
        {
            _entries.Remove(diagnostic.Key);
        }
    }

    /// <summary>Removes every diagnostic with this code.</summary>
    public void Withdraw(DiagnosticCode code)
    {
        foreach (var diagnostic in All.Where(diagnostic => diagnostic.Is(code)))
        {
            Withdraw(diagnostic);
        }
    }

    /// <summary>A recorded diagnostic, with the number of jobs that the host had begun by then.</summary>
    public sealed record Entry(Diagnostic Diagnostic, DateTimeOffset Time, int Job);
}
