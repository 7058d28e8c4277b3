using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace DemoFl.Mutation;

/// <summary>A mutant that is loaded, beside any others, with a simulator of its own.</summary>
internal sealed class Subject : IDisposable
{
    private readonly Context? _context;
    private readonly FieldInfo? _switch;
    private readonly string? _active;
    private readonly Dictionary<Simulator, Func<ulong, int, string?>> _simulations;

    public Subject(params (string Name, ImmutableArray<byte> Image)[] assemblies)
    {
        _context = new Context();
        foreach (var (name, image) in assemblies)
        {
            using var stream = new MemoryStream(ImmutableCollectionsMarshal.AsArray(image)!);
            _context.Own[name] = _context.LoadFromStream(stream);
        }

        _switch = _context.Own[assemblies[0].Name].GetType("ActiveMutant")?.GetField("Name");
        var simulator = _context.Own[assemblies[^1].Name];
        _simulations = new Dictionary<Simulator, Func<ulong, int, string?>>
        {
            [Simulator.Federations] = FirstViolationOf(simulator, "Simulations"),
            [Simulator.Institutions] = FirstViolationOf(simulator, "ConsensusSimulations"),
            [Simulator.Ledgers] = FirstViolationOf(simulator, "LedgerSimulations"),
            [Simulator.Services] = FirstViolationOf(simulator, "ServiceSimulations"),
            [Simulator.Groups] = FirstViolationOf(simulator, "GroupSimulations"),
        };
    }

    private Subject(Subject schemata, string active) =>
        (_simulations, _switch, _active) = (schemata._simulations, schemata._switch, active);

    /// <summary>The same loaded <see cref="Schemata"/> with one mutant switched on.</summary>
    public Subject With(string mutant) => new(this, mutant);

    /// <summary>What the first of these seeds that breaks a promise says, of what is simulated; null when all keep them.</summary>
    public Violation? FirstViolation(Simulator simulator, ulong firstSeed, int count)
    {
        _switch?.SetValue(null, _active);
        return _simulations[simulator](firstSeed, count) is { } found ? Violation.Parse(found) : null;
    }

    public void Dispose() => _context?.Unload();

    private static Func<ulong, int, string?> FirstViolationOf(Assembly simulator, string simulations)
    {
        var method = simulator.GetType($"{simulator.GetName().Name}.{simulations}", throwOnError: true)!.GetMethod("FirstViolation", [typeof(ulong), typeof(int)]);
        return (method ?? throw new MissingMethodException($"The simulator has no {simulations}.FirstViolation(ulong, int).")).CreateDelegate<Func<ulong, int, string?>>();
    }

    private sealed class Context() : AssemblyLoadContext("mutant", isCollectible: true)
    {
        public Dictionary<string, Assembly> Own { get; } = [];

        // Whatever is not made for this mutant is everybody's.
        protected override Assembly? Load(AssemblyName assemblyName) => Own.GetValueOrDefault(assemblyName.Name!);
    }
}
