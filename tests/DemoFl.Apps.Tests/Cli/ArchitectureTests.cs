using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace DemoFl.Cli.Tests;

/// <summary>Who may know whom. Read from the compiled assemblies, so a reference that is declared and not used does not count.</summary>
public sealed class ArchitectureTests
{
    /// <summary>The foundations, without that in which pair keys are made.</summary>
    private static readonly string[] Keyless = ["DemoFl.Protocol", "DemoFl.Sharing", "DemoFl.Identity", "DemoFl.Storage", "DemoFl.Rounds", "DemoFl.Learning"];

    private static readonly string[] Hosted =
    [
        .. Keyless, "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Analytics", "DemoFl.Trees", "DemoFl.Ledger", "DemoFl.Jobs", "DemoFl.Wire",
        "DemoFl.Coordinator", "DemoFl.Mesh", "DemoFl.Relay", "DemoFl.Node", "DemoFl.Institution", "DemoFl.Consent",
    ];

    public static TheoryData<string, string[]> Allowed => new()
    {
        { "DemoFl.Diagnostics", [] },
        { "DemoFl.Protocol", [] },
        { "DemoFl.Sharing", [] },
        { "DemoFl.Identity", ["DemoFl.Storage"] },
        { "DemoFl.Channels", [] },
        { "DemoFl.Storage", [] },
        { "DemoFl.Tables", [] },
        { "DemoFl.Privacy", ["DemoFl.Storage"] },
        { "DemoFl.Rounds", ["DemoFl.Protocol", "DemoFl.Sharing", "DemoFl.Storage", "DemoFl.Privacy"] },
        { "DemoFl.Consent", ["DemoFl.Rounds", "DemoFl.Protocol", "DemoFl.Identity", "DemoFl.Storage", "DemoFl.Privacy"] },
        {
            "DemoFl.Analytics",
            [
                "DemoFl.Rounds", "DemoFl.Storage", "DemoFl.Protocol", "DemoFl.Sharing",
                "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Consent",
            ]
        },
        {
            "DemoFl.Learning",
            [
                "DemoFl.Rounds", "DemoFl.Analytics", "DemoFl.Protocol", "DemoFl.Sharing",
                "DemoFl.Storage", "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Consent",
            ]
        },
        {
            "DemoFl.Trees",
            [
                "DemoFl.Rounds", "DemoFl.Analytics", "DemoFl.Protocol", "DemoFl.Sharing",
                "DemoFl.Learning", "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Consent",
            ]
        },
        {
            "DemoFl.Ledger",
            [
                "DemoFl.Rounds", "DemoFl.Protocol", "DemoFl.Identity", "DemoFl.Storage",
                "DemoFl.Learning", "DemoFl.Privacy", "DemoFl.Wire", "DemoFl.Consent",
            ]
        },
        { "DemoFl.Market", ["DemoFl.Storage", "DemoFl.Tables"] },
        { "DemoFl.Marketplace", [.. Hosted, "DemoFl.Market"] },
        { "DemoFl.Wire", ["DemoFl.Protocol", "DemoFl.Identity"] },
        { "DemoFl.Coordinator", [.. Keyless, "DemoFl.Privacy", "DemoFl.Wire"] },
        { "DemoFl.Mesh", [.. Keyless, "DemoFl.Wire", "DemoFl.Coordinator"] },
        { "DemoFl.Relay", [.. Keyless, "DemoFl.Privacy", "DemoFl.Wire", "DemoFl.Coordinator", "DemoFl.Mesh", "DemoFl.Consent"] },
        { "DemoFl.Node", [.. Keyless, "DemoFl.Analytics", "DemoFl.Privacy", "DemoFl.Channels", "DemoFl.Wire", "DemoFl.Consent"] },
        {
            "DemoFl.Institution",
            [
                .. Keyless, "DemoFl.Ledger", "DemoFl.Wire", "DemoFl.Coordinator",
                "DemoFl.Mesh", "DemoFl.Relay", "DemoFl.Node", "DemoFl.Consent",
            ]
        },
        {
            "DemoFl.Jobs",
            [
                .. Keyless, "DemoFl.Analytics", "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Ledger",
                "DemoFl.Trees", "DemoFl.Wire", "DemoFl.Coordinator", "DemoFl.Consent",
            ]
        },
        {
            "DemoFl.JobCode",
            [
                .. Keyless, "DemoFl.Analytics", "DemoFl.Tables", "DemoFl.Privacy", "DemoFl.Wire",
                "DemoFl.Coordinator", "DemoFl.Node", "DemoFl.Jobs", "DemoFl.Consent",
            ]
        },
        { "DemoFl.Sites", [.. Hosted.Except(["DemoFl.Mesh", "DemoFl.Relay", "DemoFl.Institution"]), "DemoFl.JobCode"] },
        { "DemoFl.Hosting", [.. Hosted, "DemoFl.JobCode", "DemoFl.Sites"] },
        { "DemoFl.Sdk", [.. Hosted, "DemoFl.JobCode", "DemoFl.Sites", "DemoFl.Hosting"] },
        { "DemoFl.TorchSharp", ["DemoFl.Sdk", "DemoFl.Learning"] },
        { "DemoFl.Lab", [.. Hosted, "DemoFl.Sites", "DemoFl.Hosting", "DemoFl.Market", "DemoFl.Marketplace"] },
        { "demofl", [.. Hosted, "DemoFl.JobCode", "DemoFl.Sites", "DemoFl.Hosting", "DemoFl.Lab", "DemoFl.Market", "DemoFl.Marketplace"] },
    };

    [Theory]
    [MemberData(nameof(Allowed))]
    public void Assembly_References_OnlyWhatItMayKnow(string assembly, string[] allowed)
    {
        var known = Assembly.Load(assembly).GetReferencedAssemblies().Select(a => a.Name!)
            .Where(n => n.StartsWith("DemoFl", StringComparison.OrdinalIgnoreCase));
        Assert.Empty(known.Except([.. allowed, "DemoFl.Diagnostics"]));
    }

    /// <summary>P2 by construction: no path of references leads from a server, or from who carries envelopes, to the library that makes pair keys.</summary>
    [Theory]
    [InlineData("DemoFl.Relay")]
    [InlineData("DemoFl.Mesh")]
    public void Server_Transitively_NeverReachesChannels(string assembly)
    {
        var seen = new HashSet<string>();
        var open = new Queue<string>([assembly]);
        while (open.TryDequeue(out string? name))
        {
            var references = Assembly.Load(name).GetReferencedAssemblies().Select(r => r.Name!);
            foreach (string reference in references.Where(r => r.StartsWith("DemoFl.", StringComparison.Ordinal) && seen.Add(r)))
            {
                open.Enqueue(reference);
            }
        }

        Assert.DoesNotContain("DemoFl.Channels", seen);
        Assert.Contains("DemoFl.Sharing", seen);
    }

    /// <summary>Keys are reachable through their types' public members alone.</summary>
    [Theory]
    [InlineData("DemoFl.Channels")]
    [InlineData("DemoFl.Identity")]
    public void Core_SharesNoInternalMembers(string assembly) => Assert.Empty(InternalMembersUsedOf(assembly));

    /// <summary>So are the state machines, apart from the listed members.</summary>
    [Fact]
    public void Protocol_SharesOnlyTheListedInternalMembers()
    {
        string[] shared =
        [
            "After", "Repeated", "ToEvent", "WaitAt", "WithSgd", "get_Absent", "get_AwaitsQuestion", "get_Away", "get_Calibrates",
            "get_CodeTerms", "get_EndsCall", "get_EndsRun", "get_IsOnlyRollCall", "get_SettleAfter", "get_Skipped", "get_TooSmall",
            "set_Away", "set_Code", "set_CodeTerms", "set_EndsRun", "set_HasPlaceForEachParty", "set_IfFailed", "set_IsAwaited",
            "set_IsBestByGiven", "set_NeedsEverySite", "set_SettleAfter", "set_SharesTestRows", "set_Sites", "set_TooSmall",
        ];

        string[] used = [.. InternalMembersUsedOf("DemoFl.Protocol")];

        Assert.True(shared.SequenceEqual(used), $"The hosts use: {string.Join(", ", used)}");
    }

    [Fact]
    public void Protocol_References_NoNetworkFileOrThreadingLibrary()
    {
        string[] forbidden = ["System.Net", "System.IO", "System.Threading", "Microsoft.", "Google."];
        var known = typeof(Protocol.CoordinatorMachine).Assembly.GetReferencedAssemblies().Select(a => a.Name!);
        Assert.DoesNotContain(known, n => Array.Exists(forbidden, f => n.StartsWith(f, StringComparison.Ordinal)));
    }

    private static IEnumerable<string> InternalMembersUsedOf(string assembly)
    {
        var used = Allowed.SelectMany(product => UsedBy(Assembly.Load(product.Data.Item1)));
        var internals = used.Where(member => member.Module.Assembly == Assembly.Load(assembly))
            .Where(member => member is MethodBase { IsAssembly: true } or FieldInfo { IsAssembly: true });
        return internals.Select(member => member.Name).Distinct().Order(StringComparer.Ordinal);
    }

    /// <summary>The types of other assemblies that an assembly uses, and the members of those that are not generic.</summary>
    internal static MemberInfo[] UsedBy(Assembly assembly)
    {
        using var image = new PEReader(File.OpenRead(assembly.Location));
        var metadata = image.GetMetadataReader();
        var members = metadata.MemberReferences.Where(used => metadata.GetMemberReference(used).Parent.Kind == HandleKind.TypeReference);
        return
        [
            .. metadata.TypeReferences.Select(type => assembly.ManifestModule.ResolveType(MetadataTokens.GetToken(type))),
            .. members.Select(member => assembly.ManifestModule.ResolveMember(MetadataTokens.GetToken(member))!),
        ];
    }
}
