using System.Reflection;
using System.Text.RegularExpressions;
using DemoFl.Consent;

namespace DemoFl.Cli.Tests;

/// <summary>Only DemoFl.Consent opens the stored decisions, and only the owner's commands make one.</summary>
public sealed class ConsentBoundaryTests
{
    private static readonly string[] Others =
    [
        .. ArchitectureTests.Allowed.Select(product => (string)product[0]).Except(["DemoFl.Consent"]),
    ];

    [Fact]
    public void Store_OutsideConsent_IsNeverUsed()
    {
        Type[] store = [typeof(DecisionStore), typeof(RequestIndex), typeof(ListedSection), typeof(Consent.Migration.EarlierDecisions)];
        Assert.Empty(UsersOf(used => store.Contains(used)));
    }

    /// <summary>The files could also be opened by their path. The report of projects only looks at the time of their folder.</summary>
    [Fact]
    public void Folder_OutsideConsent_IsOnlyWatched() =>
        Assert.Equal(["DemoFl.Sites"], UsersOf(used => used.DeclaringType == typeof(ConsentPlace) && used.Name == "get_Folder"));

    [Fact]
    public void Decisions_OutsideConsent_AreMadeOnlyByTheOwnersCommands()
    {
        Type[] ofOwner = [typeof(Desk), typeof(FiledSection), typeof(OwnedProject)];
        Assert.Equal(["demofl"], UsersOf(used => ofOwner.Contains(used.DeclaringType) && used.Name is "Decide" or "Narrow"));
    }

    /// <summary>These word a request from an earlier decision, or keep what lies beside it. None of them admits a job.</summary>
    [Fact]
    public void EarlierDecisions_OutsideTheOwnersCommands_AreReadOnlyByTheListedTypes()
    {
        string[] readers = ["CodeStore", "DatasetConsent", "DeniedQuestions", "JobConsent", "PartyProjects", "PersonRequest", "PlanReview"];
        var sources = Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories);
        var found = sources
            .Where(path => !Regex.IsMatch(path, @"DemoFl\.(Cli|Consent)[/\\]"))
            .Where(path => Regex.IsMatch(File.ReadAllText(path), @"\bGate\.(LastDecision|Decisions|ReadableDecisions)\("));
        Assert.Equal(readers, found.Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> UsersOf(Func<MemberInfo, bool> isMeant) =>
        Others.Where(name => ArchitectureTests.UsedBy(Assembly.Load(name)).Any(isMeant));
}
