using DemoFl.Consent;
using DemoFl.Coordinator;
using DemoFl.Hosting;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;

namespace DemoFl.JobCode.Tests;

public sealed class NamedRuntimeTests : RuntimeFolderTests
{
    private const string InPods = $"python: p, engine: kubernetes, image: '{MockCluster.Image}'";

    [Fact]
    public void Config_NestedMapsAndLists_BecomeRuntimesWithResolvedPaths()
    {
        var data = Read(
            """
            code-python: python3
            runtimes:
              statistics: {rscript: r/bin/Rscript, folders: [weights, /opt], env: {LEVEL: a=b}}
              open: {python: python3, sandbox: none, env: [LEVEL=2]}
            """
        );

        var statistics = data.In("statistics")!.Code;
        Assert.Equal(Folder["r/bin/Rscript"], statistics.Rscript);
        Assert.Equal([Folder["weights"], "/opt"], statistics.Folders);
        Assert.Equal("a=b", statistics.Variables["LEVEL"]);
        Assert.Null(statistics.Python);
        Assert.Contains(Folder["node.yaml"], statistics.Hidden);
        Assert.Equal("2", data.In("open")!.Code.Variables["LEVEL"]);
        Assert.Equal(SandboxKind.Bubblewrap, data.Code.Sandbox);
        Assert.False(data.MayLead);
    }

    [Theory]
    [InlineData("runtimes: {Big: {python: p}}", "A runtime's name has")]
    [InlineData("runtimes: {a: {python: p, kubernetes: {tpus: 1}}}", "runtimes.a.kubernetes.tpus is no key")]
    [InlineData("runtimes: {a: {python: p, kubernetes: {gpus: 1}}}", "kubernetes.gpus needs an image")]
    [InlineData("runtimes: {a: {python: p, image: study, engine: kubernetes}}", "is not pinned by its digest")]
    [InlineData("runtimes: {a: {python: p, image: study, engine: podman, kubernetes: {gpus: 1}}}", "Kubernetes runs the image")]
    [InlineData($"runtimes: {{a: {{{InPods}, kubernetes: {{node-selector: [gpu]}}}}}}", "as NAME=VALUE")]
    [InlineData($"runtimes: {{a: {{{InPods}, devices: /dev/nvidia0}}}}", "Set kubernetes.gpus instead")]
    [InlineData("runtimes: {a: {sandbox: none}}", "runtimes.a.python is missing")]
    [InlineData("runtimes: {a: {python: [p, q]}}", "needs one value")]
    [InlineData("runtimes: {a: {python: p, sandbox: 1}}", "Use one of bubblewrap, none")]
    [InlineData("runtimes: {a: {python: p, sandbox: none, folders: x}}", "folders needs a sandbox")]
    [InlineData("runtimes: {a: {python: p, memory: 8000}}", "Use a size such as")]
    [InlineData("runtimes: {a: {python: p, processes: 0}}", "Use a positive integer")]
    [InlineData("runtimes: {a: {python: p, image: 'study:latest', engine: podman}}", "is not pinned by its digest")]
    [InlineData("runtimes: {a: {python: p, image: study}}", "engine is missing")]
    [InlineData("runtimes: {a: {python: p, engine: docker}}", "engine needs an image")]
    [InlineData("runtimes: {a: {python: p, slurm: {time: 8h}}}", "slurm.folder is missing")]
    [InlineData("runtimes: {a: {python: p, slurm: {folder: f, time: 8}}}", "Use a duration")]
    [InlineData("runtimes: {a: {python: p, slurm: {folder: f}, sandbox: none}}", "needs a sandbox or an image")]
    [InlineData("runtimes: {a: {rscript: r, launcher: torchrun}}", "launcher needs python")]
    [InlineData("runtimes: {a: {python: p, env: {DEMOFL_DATA: x}}}", "runtimes.a.env names DEMOFL_DATA")]
    [InlineData("runtimes: {default: {python: p}}\ncode-rscript: r", "both describe the default runtime")]
    [InlineData("runtimes: {default: {memory: 1G}}\ncode-python: p", "both describe the default runtime")]
    public void Config_RuntimeThatCannotWork_IsRefused(string yaml, string words) =>
        Assert.Contains(words, Assert.Throws<CliException>(() => Read(yaml)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("absent", "it has no runtime 'absent'")]
    [InlineData("", "it has only named runtimes; set runtime in the job")]
    [InlineData("statistics", "its owner has not opted in to code in Python")]
    public async Task Open_JobWhoseRuntimeTheNodeLacks_IsRefused(string runtime, string told)
    {
        using var owner = new DataOwner(null, Folder["state"]);
        await using var jobs = CodeAt(new NodeHost([], "north", owner, Read("runtimes: {statistics: {rscript: r}}"), null!, null!));

        var refusal = Assert.Throws<NodeRefusedException>(() => jobs.Open(OfferOf(JobIn(runtime)), () => null));
        Assert.Equal(told, refusal.Holdup!.Told);
    }

    [Fact]
    public void Approval_OfOneKindOfIsolation_HoldsForThatKindAndSurvivesARequestForAnother()
    {
        var data = Read("runtimes: {default: {python: p}, same: {python: q}, open: {python: p, sandbox: none}}");
        var code = Pack("");
        var store = new CodeStore(Folder["state"], Folder["rows"]);
        var requests = data.InEachRuntime().Select(each => CodeRequest.Of(code, new(), each.Code)).ToArray();
        store.Keep(code);
        store.Place.Approvals.Submit(requests[0]);
        store.Place.Approvals.Decide(store.Place.Approvals.Find(requests[0])!, RequestState.Approved);

        store.Place.Approvals.Submit(requests[2]);

        Assert.Equal([true, true, false], requests.Select(ask => Consent.Gate.Silent.Covers(new Section(store.Place, ask))));
        Assert.Equal(code.Hash, store.Find(requests[2])!.Hash);
    }

    [Fact]
    public void Job_ThatNamesARuntime_HasOtherTerms()
    {
        Relay.Job[] jobs = [JobIn(""), JobIn("imaging")];

        Assert.Distinct(jobs.Select(job => OfferOf(job).Terms.CodeTerms));
        Assert.NotEqual(CallBroadcast.TermsOf("code", "request", ""), CallBroadcast.TermsOf("code", "request", "", "imaging"));
        Assert.Throws<SettingsException>(() => JobFile.Read(null, ["runtime=imaging"]));
    }

    private static JobOffer OfferOf(Relay.Job job)
    {
        var announced = JobAnnouncement.Of(job, withBrief: true, withSettings: true);
        var terms = Node.Connections.AnnouncedJob.FromWire(announced);
        return new JobOffer(default, terms, announced.Brief, default) { Code = job.Description.Code!.Bytes };
    }

    private Relay.Job JobIn(string runtime)
    {
        Write("functions/sites.py", "");
        string name = runtime is "" ? RuntimeKey.Default : runtime;
        return JobFactory.Make(JobFile.Read(null, ["task=functions", "parties=3", $"code={Folder["functions"]}", $"runtime={name}"]));
    }
}
