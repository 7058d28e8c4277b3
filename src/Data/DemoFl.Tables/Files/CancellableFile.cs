namespace DemoFl.Tables;

/// <summary>A file whose reads throw once cancelled. This interrupts libraries that take no cancellation token.</summary>
internal sealed class CancellableFile(string path, CancellationToken cancellation)
    : FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read)
{
    // In a derived FileStream, the overload for spans calls this one.
    public override int Read(byte[] buffer, int offset, int count)
    {
        cancellation.ThrowIfCancellationRequested();
        return base.Read(buffer, offset, count);
    }
}
