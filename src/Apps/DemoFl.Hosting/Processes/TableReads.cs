using DemoFl.Tables;

namespace DemoFl.Hosting.Processes;

/// <summary>Cancels the table reads of one call, or of one command that shares its process. The event of a read is process-wide.</summary>
internal sealed class TableReads : IDisposable
{
    private static readonly AsyncLocal<TableReads> OfCall = new();

    private readonly CancellationToken _cancellation;

    public TableReads(CancellationToken cancellation)
    {
        _cancellation = cancellation;
        OfCall.Value = this;
        TableRead.Started += Watch;
    }

    public void Dispose() => TableRead.Started -= Watch;

    private void Watch(TableRead read)
    {
        if (OfCall.Value == this)
        {
            var cancelling = _cancellation.Register(read.Cancel);
            read.Closed.ContinueWith(_ => cancelling.Dispose(), TaskScheduler.Default);
        }
    }
}
