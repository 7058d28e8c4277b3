using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A workspace's tie to one version of its data, and the reach of its files.</summary>
[Slow]
public sealed class WorkspaceTests
{
    private static readonly JobOffer Offer = new(
        new RunId(1),
        new JobTerms("external", default, 0, new ParameterLayout([new TensorShape("w", [1])]), Layout.Masked, 3, 3),
        new V1.JobBrief(),
        default
    );

    [Fact]
    public void Join_ProjectWithAWorkspaceOnAQuery_IsRefused()
    {
        using var folder = TemporaryFolder.InMemory();
        using var owner = new DataOwner(new OwnerPolicy(), folder["state"]);
        string[] keys = ["name=trial", "purpose=A trial", "sites=east,north,south", "ends=2999-12-31", "max-workspace=1M"];
        var offer = Offer with { Project = ProjectFile.Read(path: null, keys, "ada", new DateOnly(2030, 1, 1)).Text };
        var projects = new PartyProjects(HostOf(owner, folder.Write("cohort.sql", "select 1")), null!, 0, _ => null!);

        var refusal = Assert.Throws<NodeRefusedException>(() => projects.RequireToJoin(offer, null!));

        Assert.Contains("its table is an SQL query", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Digest_OfAParquetFolder_FollowsTheNamesAndContentsOfItsParts()
    {
        using var folder = TemporaryFolder.InMemory();
        using var owner = new DataOwner(new OwnerPolicy(), folder["state"]);
        Directory.CreateDirectory(folder["table", "year=2020"]);
        File.WriteAllText(folder["table", "year=2020", "0.parquet"], "PAR1 one");
        var digests = new DatasetDigests(HostOf(owner, folder["table"]));
        string first = digests.Of("");

        File.WriteAllText(folder["table", "_SUCCESS"], "");
        Assert.Equal(first, digests.Of(""));
        Directory.Move(folder["table", "year=2020"], folder["table", "year=2021"]);
        string renamed = digests.Of("");
        File.WriteAllText(folder["table", "year=2021", "0.parquet"], "PAR1 another");

        Assert.Distinct([first, renamed, digests.Of("")]);
    }

    [Fact]
    public void Empty_ProjectHasTrainingJobs_DeletesOnlyTheirFolders()
    {
        using var state = TemporaryFolder.InMemory();
        var store = new CodeStore(state.Path, "table.csv");
        string[] names = ["1-code.aaaa", "2-code.bbbb", "3-code"];
        Array.ForEach(names, name => Directory.CreateDirectory(Path.Combine(store.JobsOf("north"), name, CodeSite.StateName)));
        File.WriteAllText(Path.Combine(store.JobsOf("north"), "..", "..", "dataset"), store.Data);
        var workspace = new WorkspaceFolder(state.Path, "aaaa", "north");

        workspace.Begin();
        Assert.Equal(names, Left());
        workspace.Empty();

        Assert.Equal(names[1..], Left());
        Assert.Empty(Directory.GetFileSystemEntries(state["workspaces", "removed"]));

        string[] Left() => [.. store.JobFolders("north").Select(job => Path.GetFileName(job)).Order(StringComparer.Ordinal)];
    }

    [Fact]
    public void Sandbox_DataHasAnotherNodesWorkspace_HidesIt()
    {
        using var data = TemporaryFolder.InMemory();
        var workspace = new WorkspaceFolder(data["other"], "aaaa", "south");
        workspace.Begin();
        File.WriteAllText(Path.Combine(workspace.FullName, "workspace.json"), "{}");
        Directory.CreateDirectory(data["notes"]);
        File.WriteAllText(data["notes", "workspace.json"], "{}");

        var hidden = new HiddenPaths([], [data.Path]);

        Assert.Equal([true, false], [hidden.Encloses(workspace.Files), hidden.Encloses(data["notes"])]);
    }

    [Fact]
    public async Task OpenFiles_TableWasReadBeforeAChange_IsRefused()
    {
        await using var service = await TrialProject.StartAsync();
        var workspace = new CodeWorkspace(await WorkspaceAtNorthAsync(service), new WorkspaceWriter("code", "table.csv"));

        var refusal = Assert.Throws<CodeException>(() => workspace.OpenFiles(dataOfTable: "earlier"));

        Assert.Contains("changed while the job's code was starting", refusal.Told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Block_CodeThatWroteIsRevoked_AsksAboutTheWorkspaceUntilThatIsApproved()
    {
        await using var service = await TrialProject.StartAsync();
        var workspace = await WorkspaceAtNorthAsync(service, work: "studies,functions");
        workspace.Enter(new WorkspaceWriter(new string('a', 64), service.Folder["north.csv"]));

        uint job = await service.SubmitAsync("task=table-one", "columns=later", $"schema={service.Folder["schema-2.json"]}");
        await service.UntilWaitingAsync(job, "north (it waits for its owner's approval of the workspace, which has");

        var shown = Assert.Single(service.Pending);
        Assert.EndsWith("the further use of a workspace is pending", shown.Heading, StringComparison.Ordinal);
        Assert.Contains(new RequestLine("Purpose", "\"A trial\""), RequestText.Of(shown.Request).Summary);
        shown.Approve();
        await service.ResultAsync(job);
    }

    [Fact]
    public async Task Current_RecordHasAnEarlierLogAndEnd_RefreshesThem()
    {
        await using var service = await TrialProject.StartAsync();
        var workspace = await WorkspaceAtNorthAsync(service);
        var record = workspace.Folder.Read()!;
        workspace.Folder.Write(record with { Book = service.Folder["renamed.csv.book"], Ends = new DateOnly(2000, 1, 1) });

        workspace.Current();
        new WorkspaceSweep(workspace.Folder.State, TimeProvider.System).Run();

        Assert.Equal((record.Book, record.Ends), (workspace.Folder.Read()!.Book, workspace.Folder.Read()!.Ends));
    }

    [Fact]
    public async Task Keep_CallIsRepeatedAfterEmptying_StoresOnlyTheSameValues()
    {
        await using var service = await TrialProject.StartAsync();
        var workspace = await WorkspaceAtNorthAsync(service);
        var data = new SiteData
        {
            Handover = new TableHandover(workspace.Project.Terms.Schema!, null, null, null, []),
            Source = () => Datasets.TableOf(service.Folder["north.csv"], DatasetLimits.None) with { KeepsBook = false },
            LastWrite = () => null,
        };
        var request = FunctionKeys.RequestOf(JobFile.Read(null, ["task=functions"]));
        var job = new FunctionsOffer(Offer, request, workspace.Folder.State, "north")
        {
            Code = null,
            DataPath = null,
            Settings = new(),
            Data = data,
            MinRows = 1,
            SitePlace = () => null,
            Workspace = new CodeWorkspace(workspace, writer: null),
        };
        var account = new CallAccount(job.Log, job.Results);
        account.Begin(job.ToLog(data.Digest(CancellationToken.None)));
        var call = FunctionCall.Of(0, new CallRequest("keep", new MapValue(), new KeptLayout(ColumnOf(0))));
        KeepAfterEmptying(1);

        Assert.Equal(CallFault.NotRepeatable, Assert.Throws<CallFaultException>(() => KeepAfterEmptying(2)).Fault);
        Assert.Null(workspace.Current());
        KeepAfterEmptying(1);
        Assert.Single(workspace.Current()!.Kept);

        TableValue ColumnOf(double value) =>
            new(data.Table!.AllRows, [new("z", ColumnKind.Number) { Numbers = [.. Enumerable.Repeat(value, data.Table.AllRows)] }]);

        void KeepAfterEmptying(double value)
        {
            workspace.Folder.Empty();
            account.Charge(call, new MapValue(), "ada");
            account.Store(KeepingCall.Of(job, call)!.Store(ColumnOf(value), account, CancellationToken.None));
        }
    }

    private static NodeHost HostOf(DataOwner owner, string table) =>
        new([], "north", owner, new DataSettings(new Dictionary<string, string> { [""] = table }, new(), 1), null!, null!);

    /// <summary>The workspace of an approved project that has kept columns.</summary>
    private static async Task<Workspace> WorkspaceAtNorthAsync(HostedFederation service, string work = "functions")
    {
        await service.ApproveAsync($"work={work}", "max-kept-columns=4", "max-workspace=1M");
        await service.KeepAsync(shift: 1);
        var folder = WorkspaceFolder.AllIn(service.Folder["north"]).Single();
        var record = folder.Read()!;
        var terms = OwnedProject.Find(ConsentPlace.Beside(record.Book), folder.Project)!.Terms;
        var project = new ProjectGrant(terms, () => ConsentPlace.Beside(record.Book), new($"{Offer.Run}", "", "", ""), TimeProvider.System);
        return new Workspace(folder, project, () => record.Data);
    }
}
