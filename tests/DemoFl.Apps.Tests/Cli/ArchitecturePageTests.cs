using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests;

/// <summary>Compares the architecture and the invariants in docs/develop with the sources, and holds what a search can hold.</summary>
public sealed class ArchitecturePageTests
{
    private static readonly string Page = Read("architecture.md") + Read("invariants.md");

    private static readonly Dictionary<string, string> Sources = FilesIn("src").ToDictionary(NameOf, File.ReadAllText);

    [Fact]
    public void Page_Namespaces_AreThoseOfEachProject()
    {
        var listed =
            from row in Regex.Matches(Page, @"(?m)^\| `(DemoFl\.\w+)` \|[^|]*\|([^|]*)\|")
            from name in Captures(row.Groups[2].Value, @"(\w+)")
            select $"{row.Groups[1]}: {name}";
        var declared =
            from source in Sources
            from name in Captures(source.Value, @"(?m)^namespace (?:DemoFl\.)?(\w+)")
            select $"{source.Key.Split('/')[0]}: {name}";
        Assert.Equal(declared.Distinct().Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Page_EveryTypeAndTest_Exists()
    {
        var types = Sources.Values.SelectMany(text => Captures(text, @"\b(?:class|record|struct|interface|enum) ([A-Z]\w+)"));
        var tests = FilesIn("tests").Select(Path.GetFileNameWithoutExtension);
        var folders = Sources.Keys.SelectMany(name => name.Split('/', '.'));
        Assert.Empty(Captures(Page, @"`([A-Z]\w+)`").Except([.. types, .. tests, .. folders]));
    }

    [Fact]
    public void Protocol_Cryptography_IsOnlyAHash() =>
        Assert.Equal(["DemoFl.Protocol/Identifiers/Hash256.cs"], FilesWith(@"System\.Security", among: @"^DemoFl\.Protocol/"));

    [Fact]
    public void Tasks_ThePolicy_IsNeverRead() =>
        Assert.Empty(FilesWith(@"\b(Owner|Node)Policy\b", among: @"^DemoFl\.(Rounds|Analytics|Learning|Trees|Ledger|Jobs)/"));

    [Slow]
    [Fact]
    public void Source_OutsideMigration_NamesNoRelease()
    {
        const string Release = @"(?i)release ?\d|(?<![\d.])0\.[1-9]\.0\b|(earlier|older) release\b|IsLegacy";
        Assert.Empty(FilesWith(Release, among: "^(?!.*/Migration/)"));
    }

    [Fact]
    public void WebHosts_All_StartFromBareHost()
    {
        const string Ambient = @"WebApplication\.Create(?!EmptyBuilder)|\.Create(Default|Application)Builder|new (Web)?HostBuilder\b";
        Assert.Empty(FilesWith(Ambient));
        Assert.Equal(["DemoFl.Relay/Hosting/BareHost.cs"], FilesWith(@"WebApplication\.CreateEmptyBuilder"));
    }

    [Fact]
    public void Commands_StreamsEnvironmentAndFolder_ComeFromTheContext()
    {
        const string OfProcess =
            @"(?<![\w.])Console\.(In|Out|Error|Write\w*|Read\w*|Is\w+)\b|Environment\.(GetEnvironmentVariable|CurrentDirectory)"
            + @"|new ProcessStartInfo";

        // A scheduler's agents and their relay always have processes of their own.
        string[] processWide =
        [
            "CommandContext.cs",
            "MappedMemory.cs",
            "OtlpExport.cs",
            "PodAgent.cs",
            "RedirectedOutput.cs",
            "RemoteAgent.cs",
            "RemoteRelay.cs",
            "SlurmAgent.cs",
            "StartInfo.cs",
        ];
        Assert.Equal(processWide, FilesWith(OfProcess).Select(Path.GetFileName).Order());
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, "docs", "develop", page));

    private static IEnumerable<string> FilesWith(string pattern, string among = "") =>
        Sources.Keys.Where(name => Regex.IsMatch(name, among) && Regex.IsMatch(Sources[name], pattern));

    private static IEnumerable<string> Captures(string text, string pattern) => Regex.Matches(text, pattern).Select(m => m.Groups[1].Value);

    private static IEnumerable<string> FilesIn(string folder) =>
        Directory
            .EnumerateFiles(Path.Combine(Repository.Root, folder), "*.cs", SearchOption.AllDirectories)
            .Where(path => !NameOf(path).Contains("/obj/", StringComparison.Ordinal));

    private static string NameOf(string path) => Path.GetRelativePath(Path.Combine(Repository.Root, "src"), path).Replace('\\', '/');
}
