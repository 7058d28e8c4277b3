using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Node.Standby;
using DemoFl.Sites;
using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>A decision and its record are one step. A file or folder in the wrong place stands in for a full disk.</summary>
public sealed class DecisionRecordTests : FolderTests
{
    private string State => Folder["state"];

    private string Decisions => Folder["state", "decisions"];

    [Theory]
    [InlineData(nameof(RequestState.Pending), nameof(RequestState.Approved))]
    [InlineData(nameof(RequestState.Pending), nameof(RequestState.Denied))]
    [InlineData(nameof(RequestState.Approved), nameof(RequestState.Pending))]
    public void Decide_WithoutRoomForItsRecord_ChangesNothingUntilThereIsRoom(string before, string after)
    {
        var shown = Submit();
        shown.Place.Approvals.Decide(shown.Decision, Enum.Parse<RequestState>(before));
        File.WriteAllText(Decisions, "");

        var failure = Assert.Throws<IOException>(() => shown.Decide(Enum.Parse<RequestState>(after)));

        Assert.StartsWith("The decision was not made", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, $"{shown.Place.Approvals.StateOf("01")}");
        File.Delete(Decisions);
        shown.Decide(Enum.Parse<RequestState>(after));
        Assert.Equal(after, $"{shown.Place.Approvals.StateOf("01")}");
        Assert.EndsWith(".json", Assert.Single(Directory.GetFiles(Decisions)), StringComparison.Ordinal);
    }

    [Fact]
    public void Deny_WithoutRoom_LeavesNeitherADenialNorARecord()
    {
        var shown = Submit();
        Directory.CreateDirectory(Path.Combine(shown.Place.Folder, "01.json.tmp"));

        Assert.True(Refusals.IsExpected(Assert.ThrowsAny<Exception>(() => shown.Deny("Too few patients."))));

        Assert.Equal(RequestState.Pending, shown.Place.Approvals.StateOf("01"));
        Assert.Empty(Directory.GetFiles(Decisions));
    }

    [Fact]
    public void Resume_WithoutRoomForItsRecord_KeepsThePause()
    {
        Submit();
        new NodeControls(State, "alice").Pause();
        File.WriteAllText(Decisions, "");
        var actions = new OwnerActions(State, "alice", "maria");

        Assert.Throws<IOException>(actions.Resume);

        Assert.True(actions.Controls.IsPaused);
    }

    [Fact]
    public async Task Collect_RecordOfAnInterruptedCommand_IsLoggedAsUnconfirmed()
    {
        await using var service = await TrialProject.StartAsync();
        string state = service.Folder["south"];
        var decision = new OwnerDecision("south", "01", "Request 1", "approved", "maria", Note: "", DateTimeOffset.UnixEpoch);

        DecisionLog.Make(state, decision, Interrupt);

        await Polling.UntilAsync(() => Directory.GetFiles(Path.Combine(state, "decisions")) is []);
        var logs = Directory.GetFiles(Path.Combine(state, OwnerFolder.Root), "*.jsonl", SearchOption.AllDirectories);
        Assert.Contains("Request 1. Its command was interrupted", string.Concat(logs.Select(ReadShared)), StringComparison.Ordinal);

        bool Interrupt()
        {
            string begun = Assert.Single(Directory.GetFiles(Path.Combine(state, "decisions")));
            string left = Path.Combine(state, "decisions", $"left{Path.GetExtension(begun)}");
            File.Move(begun, left);
            File.SetLastWriteTimeUtc(left, DateTime.UnixEpoch);
            return false;
        }

        static string ReadShared(string path)
        {
            using var reader = new StreamReader(File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            return reader.ReadToEnd();
        }
    }

    [Fact]
    public async Task Steward_WithoutRoomForARecord_KeepsTheScopeAndTheWorkspace()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        string decisions = service.Folder["south", "decisions"];
        await Polling.UntilAsync(() => Directory.GetFiles(decisions) is []);
        Directory.Delete(decisions);
        await File.WriteAllTextAsync(decisions, "");
        var project = Assert.Single(Commands.Projects.StewardedProject.In(service.RequestsAt("south")));

        Assert.Throws<IOException>(() => project.Narrow(["max-questions=1"]));
        Assert.Throws<IOException>(project.End);
        var workspace = new WorkspaceFolder(service.Folder["south"], project.Project.Id, "south");
        workspace.Begin();
        Assert.Throws<IOException>(project.EmptyWorkspace);

        Assert.True(Directory.Exists(workspace.Files));
        var after = Assert.Single(Commands.Projects.StewardedProject.In(service.RequestsAt("south"))).Project;
        Assert.True(after.IsApproved);
        Assert.Equal(after.Terms.Scope.ToJson(), after.Scope.ToJson());
    }

    [Fact]
    public async Task Question_AtASiteThatCannotStoreIt_IsNotBlamedOnTheOwner()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        string[] question = ["task=regression", "formula=died ~ age"];
        await service.AskAsync(question);

        // The same question has the same ID, and a request is first written under this name.
        var place = Assert.Single(service.RequestsAt("south")).Place;
        string stored = Path.Combine(place.Folder, $"{Assert.Single(place.Approvals.OfKind(AskKind.Plan)).Ask.Id}.json");
        File.Delete(stored);
        Directory.CreateDirectory($"{stored}.tmp");

        string waiting = await service.UntilWaitingAsync(await service.SubmitAsync(question), "south (refused");

        Assert.Contains("cannot write or read its files", waiting, StringComparison.Ordinal);
    }

    private ShownRequest Submit()
    {
        Directory.CreateDirectory(Path.Combine(State, OwnerFolder.Root));
        var job = new JobRequest("01", "run", 1, "", "training", "ana", "Ages", "", ["age"], [], ["The model."]);
        ConsentPlace.OfJobs(State, "alice").Approvals.Submit(Ask.OfJob(job));
        return Assert.Single(ShownRequest.In(State, new ApprovalPlaces(State).All()));
    }
}
