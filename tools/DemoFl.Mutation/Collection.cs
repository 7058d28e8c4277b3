using DemoFl.Tests;

namespace DemoFl.Mutation;

/// <summary>The mutants that are kept in the repository.</summary>
internal static class Collection
{
    private const string Folder = "tools/DemoFl.Mutation/Mutants";

    /// <summary>By name.</summary>
    public static IReadOnlyList<string> Names => [.. Directory.EnumerateFiles(Path.Combine(Repository.Root, Folder), "*.mutant").Select(f => Path.GetFileNameWithoutExtension(f)!).Order(StringComparer.Ordinal)];

    /// <exception cref="MutantException">The file is malformed.</exception>
    public static Mutant Read(string name) => MutantFile.Parse(name, File.ReadAllText(Path.Combine(Repository.Root, Folder, $"{name}.mutant")));
}
