using System.Collections.Immutable;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace DemoFl.Mutation;

/// <summary>
/// A project's sources, parsed once and compiled in memory as often as wanted, with changes. Immutable after its making; thread-safe.
/// </summary>
internal sealed class SourceProject
{
    /// <summary>What the SDK's ImplicitUsings stands for.</summary>
    private static readonly string[] ImplicitUsings =
        ["System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks"];

    private static readonly CSharpParseOptions Language = new(LanguageVersion.Latest, DocumentationMode.None);

    private readonly Dictionary<string, (string Text, SyntaxTree Tree)> _files = new(StringComparer.Ordinal);
    private readonly CSharpCompilation _compilation;

    /// <param name="root">The repository.</param>
    /// <param name="folder">Of the project, from there; its last part is the assembly's name.</param>
    /// <param name="references">What it is compiled against.</param>
    public SourceProject(string root, string folder, IEnumerable<MetadataReference> references)
    {
        Folder = folder;
        Name = Path.GetFileName(folder);
        foreach (string path in Directory.EnumerateFiles(Path.Combine(root, folder), "*.cs", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            string name = Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');
            if (!name.StartsWith($"{folder}/obj/", StringComparison.Ordinal) && !name.StartsWith($"{folder}/bin/", StringComparison.Ordinal))
            {
                string text = File.ReadAllText(path).ReplaceLineEndings("\n");
                _files.Add(name, (text, CSharpSyntaxTree.ParseText(text, Language, name)));
            }
        }

        var project = XDocument.Load(Path.Combine(root, folder, $"{Name}.csproj"));
        var shared = XDocument.Load(Path.Combine(root, "src", "Directory.Build.props")).Descendants("Using");
        var usings = ImplicitUsings.Concat(shared.Concat(project.Descendants("Using")).Select(u => u.Attribute("Include")!.Value));
        var friends = XDocument.Load(Path.Combine(root, "src", "Friends.props")).Descendants("InternalsVisibleTo")
            .SelectMany(f => f.Attribute("Include")!.Value.Split(';'))
            .Select(name => $"[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"{name}\")]\n");
        var global = CSharpSyntaxTree.ParseText(string.Concat(usings.Select(u => $"global using {u};\n").Concat(friends)), Language);
        bool program = project.Descendants("OutputType").Any(o => o.Value == "Exe");
        var options = new CSharpCompilationOptions(
            program ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release,
            nullableContextOptions: NullableContextOptions.Annotations, concurrentBuild: false,
            allowUnsafe: project.Descendants("AllowUnsafeBlocks").Any());
        _compilation = CSharpCompilation.Create(Name, [global, .. _files.Values.Select(f => f.Tree)], references, options);
    }

    public string Folder { get; }

    public string Name { get; }

    /// <summary>The assembly with these changes.</summary>
    /// <param name="edits">Those that are made elsewhere are left to others.</param>
    /// <param name="more">Further references.</param>
    /// <exception cref="MutantException">A change does not fit, or what it makes does not compile.</exception>
    public ImmutableArray<byte> Compile(IEnumerable<Edit> edits, params MetadataReference[] more)
    {
        var files = edits.Where(IsOurs).GroupBy(e => e.File);
        return CompileWith(files.ToDictionary(f => f.Key, f => f.Aggregate(SourceOf(f.Key), (text, edit) => edit.ApplyTo(text))), more);
    }

    /// <exception cref="MutantException">The project has no such file.</exception>
    public string SourceOf(string path) =>
        _files.TryGetValue(path, out var file) ? file.Text : throw new MutantException($"There is no source file {path}.");

    /// <summary>The assembly with these files replaced or added. Files of other projects are ignored.</summary>
    /// <exception cref="MutantException">The result does not compile.</exception>
    public ImmutableArray<byte> CompileWith(IReadOnlyDictionary<string, string> sources, params MetadataReference[] more)
    {
        var compilation = _compilation.AddReferences(more);
        foreach (var (path, text) in sources.Where(s => Contains(s.Key)))
        {
            var tree = CSharpSyntaxTree.ParseText(text, Language, path);
            compilation = _files.TryGetValue(path, out var file)
                ? compilation.ReplaceSyntaxTree(file.Tree, tree)
                : compilation.AddSyntaxTrees(tree);
        }

        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        return result.Success
            ? [.. image.ToArray()]
            : throw new MutantException(
                $"{Name} does not compile: {string.Join("; ", result.Diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error).Take(5))}");
    }

    public bool IsOurs(Edit edit) => Contains(edit.File);

    public bool Contains(string path) => path.StartsWith($"{Folder}/", StringComparison.Ordinal);
}
