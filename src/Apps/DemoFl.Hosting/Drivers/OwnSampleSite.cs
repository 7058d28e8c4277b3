using System.Diagnostics;
using DemoFl.Functions;
using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// A C# program's functions on the sample. They cannot be loaded again, so a trial shares their state. Nor can their generators be watched,
/// so an argument that is named like a seed stands for one, unless the function takes the site's own generator.
/// </summary>
internal sealed class OwnSampleSite(OwnFunctions functions, TableValue? sample) : ISampleSite
{
    private readonly ISiteFunctions _ofCalls = functions.For(sample);

    public SiteVersions Versions => InProcessFunctions.Versions;

    public async Task<SampleResult> RunAsync(SampleRun run, CancellationToken cancellation)
    {
        var bound = run.IsTrial ? functions.For(run.Table ?? sample) : _ofCalls;
        var random = new SiteRandom(run.Site);
        SiteRandom.Current = random;
        var arguments = Salted(run.Arguments, run.Salt);

        var watch = Stopwatch.StartNew();
        var value = await bound.CallAsync(run.Function, run.IsReleased, arguments, run.Labels, cancellation);

        string[] given = [.. SeedsIn(run.Arguments).Select(seed => $"{seed.Value}")];
        return new SampleResult(value, watch.Elapsed) { Seeds = random.IsUsed ? [] : given };
    }

    private static IEnumerable<(string Name, long Value)> SeedsIn(MapValue arguments)
    {
        foreach (var (name, value) in arguments.Items)
        {
            bool isNamedSeed = name.EndsWith("seed", StringComparison.OrdinalIgnoreCase);
            if (isNamedSeed && value is ArrayValue { Dimensions: [], Elements: long[] integers })
            {
                yield return (name, integers[0]);
            }
        }
    }

    private static MapValue Salted(MapValue arguments, int salt)
    {
        var salted = new MapValue();
        foreach (var (name, value) in arguments.Items)
        {
            salted.Items[name] = value;
        }

        foreach (var (name, seed) in SeedsIn(arguments))
        {
            salted.Items[name] = ArrayValue.Of(seed ^ salt);
        }

        return salted;
    }
}
