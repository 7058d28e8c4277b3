namespace DemoFl.Tables;

/// <summary>One pass of a <see cref="TableReader"/> over a table, for a host that shows progress or shuts down. Thread-safe.</summary>
internal sealed class TableRead
{
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _cancellation;
    private volatile int _rows;

    private TableRead(string path, CancellationTokenSource cancellation)
    {
        Path = path;
        _cancellation = cancellation;
    }

    /// <summary>Raised on the reading thread before any table of this process is opened.</summary>
    public static event Action<TableRead>? Started;

    /// <summary>Raised on the reading thread with a warning for the table's owner, such as a skipped row. Every pass repeats it.</summary>
    public static event Action<string>? Warned;

    /// <summary>The table's path, as it was given.</summary>
    public string Path { get; }

    /// <summary>Rows read so far, including the header and blank rows.</summary>
    public int Rows => _rows;

    /// <summary>Completes when the table is closed, also after an error.</summary>
    public Task Closed => _closed.Task;

    internal CancellationToken Token => _cancellation.Token;

    /// <summary>Makes the reader throw <see cref="OperationCanceledException"/>, also while it waits for a database.</summary>
    public void Cancel() => _cancellation.Cancel();

    internal static TableRead Start(string path)
    {
        var read = new TableRead(path, new CancellationTokenSource());
        Started?.Invoke(read);
        return read;
    }

    /// <summary>Reports a finding about a table to its owner. The public event gets only warnings.</summary>
    internal static void Warn(string path, Diagnostic finding)
    {
        var diagnostic = finding.Within(path).ForOwner();
        DiagnosticSink.Report(diagnostic);
        if (diagnostic.IsWarning)
        {
            Warned?.Invoke(diagnostic.Text);
        }
    }

    /// <summary>Counts a row; called by the reading thread only.</summary>
    internal void CountRow() => _rows++;

    internal void Close() => _closed.TrySetResult();
}
