using System.Reflection;
using DemoFl.Consent;

namespace DemoFl.Cli.Tests;

/// <summary>Only DemoFl.Consent opens the stored decisions, and only the owner's commands make one.</summary>
public sealed class ConsentBoundaryTests
{
    private static readonly string[] Others =
    [
        .. ArchitectureTests.Allowed.Select(product => product.Data.Item1).Except(["DemoFl.Consent"]),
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
        Assert.Equal(["demofl"], UsersOf(used => ofOwner.Contains(used.DeclaringType) && used.Name is "Decide" or "Narrow" or "End"));
    }

    private static IEnumerable<string> UsersOf(Func<MemberInfo, bool> isMeant) =>
        Others.Where(name => ArchitectureTests.UsedBy(Assembly.Load(name)).Any(isMeant));
}
