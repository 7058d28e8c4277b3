using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Relay;

namespace DemoFl.Coordinator.Reports;

/// <summary>Keeps a run to one test set, whose digest it records with its first round.</summary>
internal sealed class TestSetWatch : IRunObserver
{
    private readonly string _digest;
    private readonly ReportFile _file;
    private readonly IRunObserver _next;
    private bool _hasRecorded;

    /// <exception cref="InvalidDataException">The earlier rounds were evaluated on other examples.</exception>
    public TestSetWatch(Dataset testSet, ReportFile file, IRunObserver next)
    {
        _digest = DigestOf(testSet.Unscaled ?? testSet);
        _file = file;
        _next = next;
        if (file.TestSet is { } earlier && earlier != _digest)
        {
            throw new InvalidDataException(
                "The test set in data differs from that of the run's earlier rounds, so their metrics cannot be compared. "
                    + "Restore the file on every server, or start a new run."
            );
        }
    }

    public void On(CoordinatorEvent happened) => _next.On(happened);

    public void On(RoundReport report)
    {
        if (!_hasRecorded)
        {
            _hasRecorded = true;
            _file.RecordTestSet(_digest);
        }

        _next.On(report);
    }

    private static string DigestOf(Dataset examples)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (int i = 0; i < examples.Count; i++)
        {
            hash.AppendData(MemoryMarshal.AsBytes(examples.FeaturesOf(i)));
            hash.AppendData(BitConverter.GetBytes(examples.TargetOf(i)));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
