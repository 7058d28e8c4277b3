using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Microsoft.CodeAnalysis;

namespace DemoFl.Mutation;

/// <summary>Makes mutants out of DemoFl.Protocol, DemoFl.Sharing and the simulator, whose hosts may be broken. Thread-safe.</summary>
internal sealed class Laboratory
{
    private const string ProtocolFolder = "src/Core/DemoFl.Protocol";
    private const string SharingFolder = "src/Core/DemoFl.Sharing";
    private const string SimulationFolder = "tools/verify/DemoFl.Simulation";

    private readonly SourceProject _protocol;
    private readonly SourceProject _sharing;
    private readonly SourceProject _simulation;
    private readonly HashSet<string> _switchable;
    private readonly Subject _schemata;
    private readonly ImmutableArray<byte> _intactSharing;
    private readonly ImmutableArray<byte> _intactSimulation;

    /// <param name="root">The repository.</param>
    /// <param name="names">Mutants of the collection to compile together. Any other is compiled when it is made.</param>
    public Laboratory(string root, IEnumerable<string> names)
    {
        // Everything that this program was started with, but what is made here.
        string[] made = [Path.GetFileName(ProtocolFolder), Path.GetFileName(SharingFolder), Path.GetFileName(SimulationFolder)];
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => !made.Contains(Path.GetFileNameWithoutExtension(path))).Select(path => MetadataReference.CreateFromFile(path)).ToArray();
        _protocol = new SourceProject(root, ProtocolFolder, references);
        _sharing = new SourceProject(root, SharingFolder, references);
        _simulation = new SourceProject(root, SimulationFolder, references);
        _intactSharing = _sharing.Compile([]);
        _intactSimulation = _simulation.Compile([], ReferenceTo(_protocol.Compile([])), ReferenceTo(_intactSharing));

        var schemata = new Schemata(path => (ProjectOf(path) ?? _simulation).SourceOf(path));
        _switchable = [.. names.Where(name => TryAdd(schemata, name))];
        try
        {
            _schemata = Load(schemata.Sources());
        }
        catch (MutantException)
        {
            // Some mutant does not compile. Compiling one by one names it, and still tries the others.
            _switchable.Clear();
            _schemata = Load([]);
        }
    }

    /// <exception cref="MutantException">The mutant does not fit the sources.</exception>
    public Subject Make(Mutant mutant)
    {
        if (IsSwitchable(mutant.Name))
        {
            return _schemata.With(mutant.Name);
        }

        if (mutant.Edits.FirstOrDefault(e => ProjectOf(e.File) is null) is { } stray)
        {
            throw new MutantException(
                $"{mutant.Name}: {stray.File} is neither in {ProtocolFolder}, {SharingFolder} nor {SimulationFolder}.");
        }

        var protocol = _protocol.Compile(mutant.Edits);
        var sharing = mutant.Edits.Any(_sharing.IsOurs) ? _sharing.Compile(mutant.Edits) : _intactSharing;
        var simulation = mutant.Edits.Any(_simulation.IsOurs)
            ? _simulation.Compile(mutant.Edits, ReferenceTo(protocol), ReferenceTo(sharing))
            : _intactSimulation;
        return new Subject((_protocol.Name, protocol), (_sharing.Name, sharing), (_simulation.Name, simulation));
    }

    /// <summary>Whether the product as it is breaks nothing at this seed.</summary>
    public bool KeepsPromises(Simulator simulator, ulong seed) => _schemata.FirstViolation(simulator, seed, 1) is null;

    /// <summary>Whether the mutant needs no compilation of its own.</summary>
    public bool IsSwitchable(string name) => _switchable.Contains(name);

    private static bool TryAdd(Schemata schemata, string name)
    {
        try
        {
            return schemata.TryAdd(Collection.Read(name));
        }
        catch (Exception e) when (e is MutantException or IOException)
        {
            // The mutant's own hunt meets the same error and reports it.
            return false;
        }
    }

    private Subject Load(Dictionary<string, string> sources)
    {
        sources[$"{ProtocolFolder}/ActiveMutant.cs"] = Schemata.Switch;
        var protocol = _protocol.CompileWith(sources);

        // Refers to the protocol only for the switch.
        var sharing = _sharing.CompileWith(sources, ReferenceTo(protocol));
        var simulation = _simulation.CompileWith(sources, ReferenceTo(protocol), ReferenceTo(sharing));
        return new Subject((_protocol.Name, protocol), (_sharing.Name, sharing), (_simulation.Name, simulation));
    }

    private SourceProject? ProjectOf(string path) => Array.Find([_protocol, _sharing, _simulation], project => project.Contains(path));

    private static PortableExecutableReference ReferenceTo(ImmutableArray<byte> image) => MetadataReference.CreateFromImage(ImmutableCollectionsMarshal.AsArray(image)!);
}
