namespace DemoFl.Mutation.Tests;

/// <summary>All hunts, as many at once as there are cores; begun when the first is asked for.</summary>
public sealed class Hunts : IDisposable
{
    /// <summary>Mutants whose way of compilation a test checks, whether or not they are hunted.</summary>
    private static readonly string[] Inspected = ["no-sync", "half-is-a-majority", "round-goes-back", "two-slots"];

    private readonly SemaphoreSlim _cores = new(Environment.ProcessorCount);
    private readonly Lazy<Laboratory> _laboratory = new(() => new Laboratory(Repository.Root, Names.Union(Inspected)));
    private readonly Lazy<Dictionary<string, Task<Finding>>> _findings;

    public Hunts() => _findings = new(() => Names.ToDictionary(name => name, HuntAsync));

    /// <summary>The mutants to hunt. The sample has one for each promise that a mutant names first.</summary>
    internal static IEnumerable<string> Names =>
        Effort.IsExhaustive ? Collection.Names : Collection.Names.DistinctBy(name => Collection.Read(name).Promise.Split(", ")[0]);

    internal Laboratory Laboratory => _laboratory.Value;

    internal Task<Finding> FindingAsync(string name) => _findings.Value[name];

    internal async Task<Finding> RunAsync(Func<Laboratory, Finding> hunt)
    {
        await _cores.WaitAsync();
        try
        {
            return await Task.Run(() => hunt(Laboratory));
        }
        finally
        {
            _cores.Release();
        }
    }

    public void Dispose() => _cores.Dispose();

    private Task<Finding> HuntAsync(string name) =>
        RunAsync(laboratory => Hunt.Of(laboratory, Collection.Read(name), Hunt.MaxSeeds, Hunt.MaxTime));
}
