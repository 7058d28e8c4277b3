using System.Diagnostics;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Measurements.Bench.Rounds;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>
/// Block cost with many parties and parameters: writing against a plain round, verification against writing and numpy, and growth with
/// chain length.
/// </summary>
internal sealed class LedgerSizeSuite : ISuite
{
    private const int FewHolders = 10,
        FewColumns = 30,
        Checks = 5,
        WarmUps = 4;

    public string Name => "ledger-size";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (holders, parameters, blocks) = isQuick ? (5, 10_000, 3) : (100, 1_000_000, 4);
        var folder = Directory.CreateTempSubdirectory("demofl-ledger-");
        var large = new LedgerFolder(At("large"));
        var took = await WriteAsync(large, holders, parameters - 1, blocks);
        var plain = await new IdleFederation(holders, parameters, Layout.Plain).MeasureAsync(warmUps: 0, rounds: blocks - 1);
        double bytes = new DirectoryInfo(At("large")).EnumerateFiles("*.block").Average(f => (double)f.Length);

        var shorter = new LedgerFolder(At("shorter"));
        var longer = new LedgerFolder(At("longer"));
        int length = isQuick ? 20 : 200;
        await WriteAsync(shorter, FewHolders, FewColumns, length);
        await WriteAsync(longer, FewHolders, FewColumns, 10 * length);
        double OpenLonger() => InTurn.SecondsOf(() => longer.Open());
        double OpenTenShorter() => 10 * InTurn.SecondsOf(() => shorter.Open());
        double[][] chains = InTurn.Run(warmUps: 0, isQuick ? 1 : Checks, OpenLonger, OpenTenShorter);

        double[] check = [.. Enumerable.Range(0, WarmUps + Checks).Select(_ => SecondsOfLaterBlock(large)).Skip(WarmUps)];
        double[] numpy = await NumpyBlock.RunAsync(large.Verify().Last().Block!, WarmUps + Checks);
        folder.Delete(recursive: true);
        return
        [
            Row.Compare("ledger-block", "s", [.. took.Skip(1)], [.. plain.Select(r => r.Seconds)]),
            Row.Compare("ledger-verify", "s a block", check, [.. check.Select(_ => took.Skip(1).Average())]),
            .. numpy.Length == 0
                ? Array.Empty<Row>()
                : [Row.Compare("ledger-verify-numpy", "s a block", check, numpy[WarmUps..], Budget.AtMost(1))],
            Row.Compare("ledger-folder", "MB a block", [bytes / 1e6], [(double)holders * parameters * sizeof(long) / 1e6]),
            Row.Compare("ledger-ten-times", "s", chains[0], chains[1], Budget.AtMost(1.2)),
        ];

        string At(string name) => Path.Combine(folder.FullName, name);
    }

    /// <summary>Seconds per block, including the write to disk.</summary>
    private static async Task<IReadOnlyList<double>> WriteAsync(LedgerFolder ledger, int holders, int columns, int blocks)
    {
        IdentityKey[] keys = [.. Enumerable.Range(0, holders).Select(_ => IdentityKey.Create())];
        var random = new Random(1);
        var terms = new LedgerTerms
        {
            Holders = [.. keys.Select((key, i) => new LedgerHolder($"holder-{i + 1}", [.. key.PublicKey.Span]))],
            Columns = columns,
            Classes = 2,
            Epsilon = 1,
        };
        var all = new Holder[holders];
        for (int i = 0; i < holders; i++)
        {
            all[i] = new Holder(i, keys[i], OneExample(random, columns, label: i % 2));
        }

        var clock = new BlockClock(ledger);
        await LocalLedger.RunAsync(stop: null, ledger.Begin(terms), all, blocks, clock, CancellationToken.None);
        Array.ForEach(keys, key => key.Dispose());
        return clock.Blocks;
    }

    private static Dataset OneExample(Random random, int columns, int label)
    {
        var features = Enumerable.Range(0, columns).Select(_ => random.NextSingle());
        return new Dataset(new InputShape(1, 1, columns), 2, [.. features], [label]);
    }

    /// <summary>Steady-state verification time. The first block is excluded because of page faults.</summary>
    private static double SecondsOfLaterBlock(LedgerFolder ledger)
    {
        long[] checkedAt = [.. ledger.States().Skip(1).Select(_ => Stopwatch.GetTimestamp())];
        return Stopwatch.GetElapsedTime(checkedAt[0], checkedAt[^1]).TotalSeconds / (checkedAt.Length - 1);
    }

    private sealed class BlockClock(LedgerFolder ledger) : ILedgerObserver
    {
        private readonly Stopwatch _watch = Stopwatch.StartNew();

        public List<double> Blocks { get; } = [];

        public void On(LedgerEvent happened)
        {
            if (happened is LedgerEvent.Added added)
            {
                ledger.Add(added.Block);
                Blocks.Add(_watch.Elapsed.TotalSeconds);
                _watch.Restart();
            }
        }
    }
}
