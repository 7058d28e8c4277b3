using System.Collections.Concurrent;
using DemoFl.Tables;

namespace DemoFl.Tests;

/// <summary>Collects the warnings that nodes show their owners about the files in a folder.</summary>
internal sealed class OwnerWarnings : IDisposable
{
    private readonly ConcurrentBag<string> _all = [];
    private readonly string _folder;

    public OwnerWarnings(string folder)
    {
        _folder = folder;
        TableRead.Warned += _all.Add;
    }

    public bool Has(string text) =>
        _all.Any(warning => warning.StartsWith(_folder, StringComparison.Ordinal) && warning.Contains(text, StringComparison.Ordinal));

    public void Dispose() => TableRead.Warned -= _all.Add;
}
