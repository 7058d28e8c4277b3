using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using DemoFl.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.JobCode.Tests;

/// <summary>The rules that end a job's processes, which are the same for training code and for site functions.</summary>
[Slow]
public sealed class SupervisionTests : CodeFolderTests
{
    private const string Trainer = """
        class trainer:
            def describe(self, job): return {"w": (1,)}
            def train(self, parameters, plan): raise NotImplementedError
        """;

    private const string Functions = """
        import demofl, threading
        @demofl.summed
        def f(data): threading.Event().wait()
        """;

    public enum Ending
    {
        CodeRevoked,
        JobRevoked,
        JobEnded,
        JobReplaced,
        NodeStopped,
        NodePaused,
        JobLeft,
    }

    public static IEnumerable<object[]> Cases =>
        from isTraining in new[] { true, false }
        from ending in Enum.GetValues<Ending>()
        select new object[] { isTraining, ending };

    private ShownRequest[] Requests => ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All());

    [SandboxTheory]
    [MemberData(nameof(Cases))]
    public async Task Process_OfEitherKindOfCode_EndsWithAllItsChildren(bool isTraining, Ending ending)
    {
        var data = new DataSettings(new Dictionary<string, string> { [""] = $"code:{Write("data.txt", "1")}" }, new(), 1)
        {
            Code = Settings,
        };
        using var owner = new DataOwner(null, Folder["state"]);
        var host = new NodeHost([], "north", owner, data, new Identity.FirstUseTrust(), null!)
        {
            RequiresApproval = true,
            Messages = TextWriter.Null,
        };
        using var datasets = new DatasetCatalog(data, owner, ["north"]);
        await datasets.OpenAsync(isForOneJob: false, NullLoggerFactory.Instance, default);
        await using var party = new PartyJobs(host, datasets, party: 0, NullLoggerFactory.Instance);
        var offer = OfferOf(isTraining, run: 1);
        var answer = Start(party, offer);
        await UntilDaemonsAsync(1);

        switch (ending)
        {
            case Ending.CodeRevoked or Ending.JobRevoked:
                var kind = ending == Ending.CodeRevoked ? AskKind.Code : AskKind.Job;
                var section = Requests.Single().Request.Sections.Single(section => section.Ask.Kind == kind);
                Assert.True(section.Decide(RequestState.Pending));
                break;
            case Ending.JobEnded:
                party.Close((_, number) => number == offer.Brief.Number);
                break;
            case Ending.JobReplaced:
                party.Open(OfferOf(isTraining, run: 2));
                break;
            case Ending.NodePaused:
                host.Controls!.Pause();
                break;
            case Ending.JobLeft:
                host.Controls!.Leave(RunningJob.Of(offer));
                break;
            default:
                await party.DisposeAsync();
                break;
        }

        await UntilDaemonsAsync(0);
        if (answer is not null)
        {
            await Assert.ThrowsAsync<NoAnswerException>(() => answer.WaitAsync(Timeouts.Hang));
        }
    }

    /// <summary>Approves the job, and starts its code. A site function starts with a call, which is returned, and never ends.</summary>
    private Task<PartyAnswer>? Start(PartyJobs party, JobOffer offer)
    {
        var opened = party.Open(offer);

        // The party checks the packages, reads its data, asks for the two approvals, and waits for its trainer.
        for (int step = 0; step < 5; step++)
        {
            var hold = Record.Exception(() => party.RequireApproval(offer));
            Assert.True(hold is null or NodeRefusedException or UnreadTableException, $"{hold}");
            (hold as UnreadTableException)?.Work!(default);
            foreach (var request in Requests.Where(request => request.Decision.State == RequestState.Pending))
            {
                CodeReview.Of(request);
                request.Approve();
            }
        }

        if (!offer.Declaration.CallsFunctions())
        {
            return null;
        }

        var call = FunctionCall.Of(0, FunctionSites.Summed("f"));
        var parties = Enumerable.Range(0, 3).Select(site => new NodeId(Hash256.Of([(byte)site]))).OrderBy(site => site.Value);
        var terms = new SubjectTerms(FunctionsRun.Task, default, (int)call.Layout.LengthFor(3), RingBits: 64);
        var order = new SubjectOrder(offer.Run, new Round(1), terms, Layout.Masked, [.. parties], 3, default, default);
        var content = CallBroadcast.Of(CallBroadcast.TermsOf(offer.Terms.CodeSha256, offer.Terms.Plan, ""), call);
        return opened.Subjects[FunctionsRun.Task].AnswerAsync(order, new Broadcast(content), default);
    }

    private JobOffer OfferOf(bool isTraining, byte run)
    {
        Write(isTraining ? "code/trainer.py" : "code/sites.py", Daemon + (isTraining ? Trainer : Functions));
        var code = CodeArchive.Load(Folder["code"]);
        var layout = new ParameterLayout([new TensorShape("w", [1])]);
        var terms = new JobTerms("external", default, 0, layout, Layout.Masked, 3, 3) { CodeSha256 = code.Hash };
        if (!isTraining)
        {
            string request = JobFactory.Make(JobFile.Read(null, ["task=functions"])).Description.Plan;
            terms = terms with { Subject = FunctionsRun.Task, Plan = request, HasFixedParties = true };
        }

        return new JobOffer(new RunId(run), terms, new V1.JobBrief { Number = 7 }, Hash256.Of([run])) { Code = code.Bytes };
    }

    private sealed class Broadcast(Blob content) : INodeContent
    {
        public IPartyNode Node => null!;

        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(content.Bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
