using DemoFl.Learning;
using DemoFl.Measurements.Bench.Sharing;
using DemoFl.Storage;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// Lower bound for a masked round: a plain round, and concurrent keystream generation for both ends of every share and for rounding.
/// Then the coordinator persists its sum. No encoding, sealing or signing.
/// </summary>
internal sealed class LeastSecurity(PacedFederation plain, int parties, int parameters) : IDisposable
{
    private const int KeystreamsEach = (2 * IdleFederation.Leaders) + 1;

    private readonly Leader[] _makers =
    [
        .. Enumerable
            .Range(0, Environment.ProcessorCount)
            .Select(_ => new Leader(parties * KeystreamsEach / Environment.ProcessorCount, parameters)),
    ];

    private readonly byte[] _sum = new byte[parameters * sizeof(uint)];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-round-");

    public Task<Cost> RoundAsync() => Cost.OfAsync(worker: null, async () =>
        {
            var keystreams = _makers.Select(maker => HeavyWork.OnThreadOfItsOwn(maker.AddMasks));
            await Task.WhenAll([plain.RoundAsync(), .. keystreams]);
            DurableFile.Write(Path.Combine(_folder.FullName, "sum"), file => file.Write(_sum));
        });

    public void Dispose()
    {
        Array.ForEach(_makers, maker => maker.Dispose());
        _folder.Delete(recursive: true);
    }
}
