using DemoFl.Measurements.Bench.Sharing;
using DemoFl.Storage;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// A plain round and what no masked one can do without besides. Keystream, for every share at both ends and for every party's rounding, is made on all processors while the round goes on.
/// Then the coordinator has the sum on its disk, and leaders send theirs as bare bytes. Nobody encodes, announces or signs anything.
/// </summary>
internal sealed class LeastSecurity(PacedFederation plain, BareRound bare, int parties, int parameters) : IDisposable
{
    private const int KeystreamsEach = (2 * IdleFederation.Leaders) + 1;

    private readonly Leader[] _makers =
        [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new Leader(parties * KeystreamsEach / Environment.ProcessorCount, parameters))];

    private readonly byte[] _sum = new byte[parameters * sizeof(uint)];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("demofl-round-");

    public Task<Cost> RoundAsync() => Cost.OfAsync(bare.Server, async () =>
    {
        await Task.WhenAll([plain.RoundAsync(), .. _makers.Select(maker => Learning.HeavyWork.OnThreadOfItsOwn(maker.AddMasks))]);
        DurableFile.Write(Path.Combine(_folder.FullName, "sum"), file => file.Write(_sum));
        await bare.SendSumsAsync();
    });

    public void Dispose()
    {
        Array.ForEach(_makers, maker => maker.Dispose());
        _folder.Delete(recursive: true);
    }
}
