using System.Collections.Concurrent;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Sdk;

/// <summary>Cancels one call's table reads with it, and passes on each table or scratch warning once. Events are process-wide.</summary>
internal sealed class TableReads : IDisposable
{
    private static readonly AsyncLocal<TableReads> OfCall = new();

    private readonly ConcurrentDictionary<string, bool> _warnings = [];
    private readonly CancellationToken _cancellation;

    public TableReads(CancellationToken cancellation)
    {
        _cancellation = cancellation;
        OfCall.Value = this;
        TableRead.Started += Watch;
        TableRead.Warned += Warn;
        MappedMemory.Warned += Warn;
    }

    public void Dispose()
    {
        TableRead.Started -= Watch;
        TableRead.Warned -= Warn;
        MappedMemory.Warned -= Warn;
    }

    private void Warn(string warning)
    {
        if (OfCall.Value == this && _warnings.TryAdd(warning, true))
        {
            ErrorOutput.Current.WriteLine($"Warning: {warning}");
        }
    }

    private void Watch(TableRead read)
    {
        if (OfCall.Value == this)
        {
            var cancelling = _cancellation.Register(read.Cancel);
            read.Closed.ContinueWith(_ => cancelling.Dispose(), TaskScheduler.Default);
        }
    }
}
