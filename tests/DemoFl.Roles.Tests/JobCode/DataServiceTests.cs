using System.Net;
using System.Net.Sockets;
using DemoFl.Cli.Configuration;
using DemoFl.Cli.OwnerPage;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Lab.Doctor;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

/// <summary>A dataset that is an address. test_data_services.py has real databases.</summary>
public sealed class DataServiceTests : CodeFolderTests
{
    private const string Address = "host: db.invalid\nport: 5432\n";
    private const string Secret = "hunter2";

    [Theory]
    [InlineData($"host: postgres://a:{Secret}@db.invalid\nport: 5432", "host must be a host name")]
    [InlineData("host: db.invalid", "port must be from 1 to 65535")]
    [InlineData("host: db.invalid\nport: 70000", "port must be from 1 to 65535")]
    [InlineData($"{Address}password: {Secret}", "'password'")]
    [InlineData($"{Address}password-file: {Secret}", "password-file names no file")]
    [InlineData($"{Address}password-file: lines", "must have one line")]
    [InlineData($"{Address}password-variable: {Secret}", "must name an environment variable")]
    [InlineData($"{Address}password-variable: PATH\npassword-file: lines", "are both set")]
    [InlineData($"{Address}user: [a, b]", "user must have one value")]
    [InlineData($"{Address}ask-each-job: never", "must be true or false")]
    [InlineData("host: 127.0.0.1\nport: 5432\nca-file: lines", "tls-name must be a host name")]
    public void Read_WrongFile_NamesTheKeyButNoValue(string text, string words)
    {
        WriteSecret("lines", $"{Secret}\n{Secret}\n", UnixFileMode.UserRead);

        string message = Assert.Throws<SettingsException>(() => ServiceFile.Read(Write("service.yaml", text))).Message;

        Assert.Contains(words, message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, message, StringComparison.Ordinal);
    }

    [SandboxFact]
    public void Read_PasswordThatOthersCanRead_IsRefused()
    {
        WriteSecret("password", Secret, UnixFileMode.UserRead | UnixFileMode.GroupRead);
        string file = Write("service.yaml", $"{Address}password-file: password");

        Assert.Contains("chmod 600", Assert.Throws<SettingsException>(() => ServiceFile.Read(file)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("columns", "cannot be enforced on a job's code, columns")]
    [InlineData("epsilon", "cannot be enforced on a job's code, max-epsilon")]
    [InlineData("level", "cannot be enforced on a job's code, level dp")]
    [InlineData("slurm", "cannot confine code to a data service")]
    [InlineData("schema", "does not offer this dataset as a table")]
    public async Task Open_JobThatAServiceCannotServe_IsRefusedBeforeAnyRequest(string obstacle, string words)
    {
        var policy = new OwnerPolicy
        {
            Columns = obstacle == "columns" ? ["x"] : null,
            MaxEpsilon = obstacle == "epsilon" ? 1 : null,
            Levels = obstacle == "level" ? new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Dp } : null,
        };
        var runtime = new CodeSettings { Python = "python3", Slurm = obstacle == "slurm" ? new SlurmSettings(Folder.Path, []) : null };
        using var owner = new DataOwner(policy, Folder["state"]);
        await using var jobs = CodeAt(new NodeHost([], "north", owner, DataOf(Address, runtime), null!, null!));

        var refusal = Assert.Throws<NodeRefusedException>(() => jobs.Open(OfferOf(hasSchema: obstacle == "schema"), () => null));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Request_ForAnotherAccountOrForTheFileItself_NeedsAnotherApproval()
    {
        var approved = RequestFor($"{Address}user: reader");

        var withPassword = RequestFor($"{Address}user: reader\npassword-variable: PATH");
        Assert.False(approved.Covers(withPassword));
        Assert.True(withPassword.Covers(RequestFor($"{Address}user: reader\npassword-variable: HOME")));
        Assert.False(approved.Covers(RequestFor($"{Address}user: admin")));
        Assert.False(CodeRequest.Of(Pack(""), new V1.JobBrief(), new CodeSettings()).Covers(approved));

        Ask RequestFor(string text) =>
            CodeRequest.Of(Pack(""), new V1.JobBrief(), new CodeSettings { Service = ServiceFile.Read(Write("service.yaml", text)) });
    }

    [Theory]
    [InlineData("functions")]
    [InlineData("training")]
    public async Task JobApproval_NodeRestartsWithAnotherAccount_Lapses(string work)
    {
        var functions = OfferOf(hasSchema: false);
        var offer = work == "functions" ? functions : functions with { Terms = functions.Terms with { Subject = null, Plan = "" } };
        var approvals = ConsentPlace.OfJobs(Folder["state"], "north").Approvals;
        approvals.Decide(await AskAsync("reader"), RequestState.Approved);

        var again = await AskAsync("reader");
        var asAdmin = await AskAsync("admin");

        Assert.Equal([RequestState.Approved, RequestState.Pending], [again.State, asAdmin.State]);
        Assert.Contains(asAdmin.Ask.Job!.Reveals, line => line.Contains("as admin", StringComparison.Ordinal));

        async Task<Decision> AskAsync(string user)
        {
            using var owner = new DataOwner(null, Folder["state"]);
            var data = DataOf($"{Address}user: {user}", new CodeSettings { Python = "python3" });
            var host = new NodeHost([], "north", owner, data, new Identity.FirstUseTrust(), null!);
            await using var jobs = CodeAt(host);
            Action join =
                work == "functions"
                    ? ((FunctionsJob)jobs.Open(offer, () => null)!).Consent.RequireToJoin
                    : () => ConsentAt(host, "north").Require(offer, TrainerDataset.View(minRows: 1, keepsBook: true), null, () => null);
            if (Record.Exception(join) is UnreadTableException unread)
            {
                unread.Work!(CancellationToken.None);
                Assert.Throws<NodeRefusedException>(join);
            }

            return Assert.Single(approvals.All);
        }
    }

    [Fact]
    public void JobApproval_WithoutAService_KeepsTheIdThatRelease7HasStored()
    {
        var offer = OfferOf(hasSchema: false) with { Digest = Hash256.Of("abc"u8) };

        Assert.Equal("ba7816bf8f01cfea414140de5dae2223", JobRequests.Of(offer).Id);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ProjectRequest_FirstScreen_SaysWhetherEachJobStillWaits(bool asks)
    {
        var service = ServiceFile.Read(Write("service.yaml", $"{Address}ask-each-job: {asks}"));
        var project = CodeRequest.Of(Pack(""), new V1.JobBrief(), new CodeSettings()) with { Kind = AskKind.Project };

        string also = ServiceReview.AddTo(project, service).Summary!.Also;

        Assert.Equal(asks, also.StartsWith("Each job still waits for you.", StringComparison.Ordinal));
    }

    [Fact]
    public void Redact_PasswordInAUrl_IsReplacedToo()
    {
        var service = new DataService
        {
            Host = "db.invalid",
            Port = 1,
            Password = "p@ss/word",
        };

        Assert.Equal("[password] at db://a:[password]@db", service.Redact("p@ss/word at db://a:p%40ss%2Fword@db"));
    }

    [Fact]
    public void CodeFor_AnotherDatasetBesideAService_HidesTheFolderOfItsSockets()
    {
        using var owner = new DataOwner(null, Folder["state"]);

        var hidden = DataOf(Address, new CodeSettings()).CodeFor(owner, Folder["other"]).Hidden;

        Assert.Contains(Path.GetTempPath(), hidden);
    }

    [Fact]
    public void OwnerPage_Service_AdvisesAReadOnlyAccount()
    {
        using var owner = new DataOwner(null, Folder["state"]);
        var host = new NodeHost([], "north", owner, DataOf(Address, new CodeSettings { Python = "python3" }), null!, null!);

        string text = System.Text.Json.JsonSerializer.Serialize(PolicyPanels.Of(host));

        Assert.Matches("db.invalid:5432.*rights are the limit.*read-only account", text);
    }

    [Fact]
    public async Task Doctor_Service_FailsUnlessItsAddressAnswers()
    {
        using var service = new Socket(SocketType.Stream, ProtocolType.Tcp);
        service.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Write("service.yaml", $"host: 127.0.0.1\nport: {((IPEndPoint)service.LocalEndPoint!).Port}");
        string config = Write("node.yaml", "name: north\ndata: service:service.yaml\ncode-python: ./absent");

        var silent = await CheckAsync();
        service.Listen();
        var answering = await CheckAsync();

        Assert.Equal((Lab.Doctor.Verdict.Fail, Lab.Doctor.Verdict.Ok), (silent.Verdict, answering.Verdict));
        Assert.Contains("does not answer", silent.Detail, StringComparison.Ordinal);

        async Task<Finding> CheckAsync() => (await new ConfigDoctor(default).CheckFileAsync(config)).Single(found => found.Name == "data");
    }

    [SandboxFact]
    public async Task Relay_RequestThatEndsBeforeItsAnswer_GetsTheWholeAnswer()
    {
        using var service = new TcpListener(IPAddress.Loopback, 0);
        service.Start();
        using var relay = RelayTo(service);
        await using var code = await ConnectAsync();
        await code.WriteAsync("question"u8.ToArray());
        code.Socket.Shutdown(SocketShutdown.Send);

        await using (var served = new NetworkStream(await service.AcceptSocketAsync().WaitAsync(Timeouts.Hang), ownsSocket: true))
        {
            Assert.Equal("question"u8.ToArray(), await ReadAllAsync(served));
            await served.WriteAsync("answer"u8.ToArray());
        }

        Assert.Equal("answer"u8.ToArray(), await ReadAllAsync(code));
    }

    [SandboxFact]
    public async Task Relay_TooManyConnections_ClosesTheNextAndAtItsEndAll()
    {
        using var service = new TcpListener(IPAddress.Loopback, 0);
        service.Start();
        using var relay = RelayTo(service);
        List<NetworkStream> open = [];
        for (int count = 0; count < ServiceRelay.MaxConnections; count++)
        {
            open.Add(await ConnectAsync());
            open.Add(new NetworkStream(await service.AcceptSocketAsync().WaitAsync(Timeouts.Hang), ownsSocket: true));
        }

        await using var further = await ConnectAsync();
        Assert.Empty(await ReadAllAsync(further));
        Assert.False(service.Pending());

        relay.Dispose();
        foreach (var connection in open)
        {
            Assert.Empty(await ReadAllAsync(connection));
            await connection.DisposeAsync();
        }
    }

    private static async Task<byte[]> ReadAllAsync(NetworkStream stream)
    {
        using var content = new MemoryStream();
        await stream.CopyToAsync(content).WaitAsync(Timeouts.Hang);
        return content.ToArray();
    }

    private ServiceRelay RelayTo(TcpListener service) =>
        new(new DataService { Host = "127.0.0.1", Port = ((IPEndPoint)service.LocalEndpoint).Port }, Folder["relay.sock"]);

    private async Task<NetworkStream> ConnectAsync()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(Folder["relay.sock"]));
        return new NetworkStream(socket, ownsSocket: true);
    }

    private void WriteSecret(string name, string text, UnixFileMode mode)
    {
        string path = Write(name, text);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, mode);
        }
    }

    private DataSettings DataOf(string service, CodeSettings runtime) =>
        new(new Dictionary<string, string> { [""] = $"service:{Write("service.yaml", service)}" }, new(), 1) { Code = runtime };

    private JobOffer OfferOf(bool hasSchema)
    {
        string schema = hasSchema ? Write("schema.json", """{"fields": [{"name": "x", "type": "number"}]}""") : "none";
        var job = JobFactory.Make(JobFile.Read(null, ["task=functions", $"schema={schema}"]));
        Write("code/sites.py", "");
        var code = CodeArchive.Load(Folder["code"]);
        var terms = new JobTerms("", default, 0, new ParameterLayout([new TensorShape("w", [1])]), Layout.Masked, 3, 3)
        {
            Subject = FunctionsRun.Task,
            Plan = job.Description.Plan,
            HasFixedParties = true,
            CodeSha256 = code.Hash,
        };
        return new JobOffer(default, terms, new V1.JobBrief(), default) { Code = code.Bytes };
    }
}
