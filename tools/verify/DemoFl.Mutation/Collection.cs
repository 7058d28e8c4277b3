using DemoFl.Tests;

namespace DemoFl.Mutation;

/// <summary>The mutants that are kept in the repository.</summary>
internal static class Collection
{
    private const string Folder = "tools/verify/DemoFl.Mutation/Mutants";
    private const string ProjectsFolder = "projects";

    /// <summary>By name.</summary>
    public static IReadOnlyList<string> Names => [.. Directory.EnumerateFiles(Path.Combine(Repository.Root, Folder), "*.mutant").Select(f => Path.GetFileNameWithoutExtension(f)!).Order(StringComparer.Ordinal)];

    /// <summary>The mutants of a project's rules, which <see cref="ProjectLaboratory"/> makes. Each name has its folder.</summary>
    public static IReadOnlyList<string> OfProjects =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(Repository.Root, Folder, ProjectsFolder), "*.mutant")
                .Select(file => $"{ProjectsFolder}/{Path.GetFileNameWithoutExtension(file)}")
                .Order(StringComparer.Ordinal),
        ];

    /// <exception cref="MutantException">The file is malformed.</exception>
    public static Mutant Read(string name) => MutantFile.Parse(name, File.ReadAllText(Path.Combine(Repository.Root, Folder, $"{name}.mutant")));
}
