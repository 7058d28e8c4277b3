using System.Reflection;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Disclosure;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests;
using DemoFl.Hosting;
using DemoFl.Jobs;

namespace DemoFl.Sites.Tests.Disclosure;

/// <summary>Every registered task declares what it reveals, and the owner's commands show that.</summary>
public sealed class DeclarationTests : FolderTests
{
    [Fact]
    public void Registry_EveryTaskAndHandler_HasADeclaration()
    {
        Assert.All(TaskRegistry.All, task => Assert.True(task is TrainingTask || task.Handlers.Any(), task.Name));
        Assert.All(TaskRegistry.Handlers, h => Assert.Equal((h.Subject, h.Consent), (h.Subject, Declarations.Find(h.Subject)?.Task)));
    }

    [Fact]
    public void Declarations_OfTasksThatOwnersAllow_HaveAHandlerOfTheDeclaredKind()
    {
        var unread = new PartyDataset(_ => [], () => throw new NoAnswerException("unread"), MinRows: 10, KeepsBook: false);
        var handlers = TaskRegistry.HandlersFor([.. TaskRegistry.Consents, ProjectDeclaration.Proposal.Task], unread);
        Assert.All(Declarations.All.Where(d => d is { IsAllowedByDefault: false, OwnLayout: null }), d =>
            Assert.Equal(d.SumsStaySecret, handlers[d.Subject] is IJointSubject)
        );
    }

    [Fact]
    public void Training_EveryAuxiliaryRound_HasADeclaration()
    {
        var constants = typeof(TableRun)
            .GetFields(BindingFlags.Static | BindingFlags.Public)
            .Select(f => f.GetValue(null))
            .OfType<string>()
            .Select(name => name == TableRun.Preparation ? QueryLevels.SubjectOf(name, Privacy.ProtectionLevel.Strict) : name);
        Assert.All([.. constants, RollCall.Subject, PrivateTraining.Subject], name => Assert.True(Declarations.Find(name)?.TrainsWeights));
    }

    [Theory]
    [InlineData("trees", "one row shows the server")]
    [InlineData("training", "count of every category by class")]
    [InlineData("training", "drops out near convergence")]
    [InlineData("ledger", "Other parties learn every party's exact gradient")]
    public async Task Explain_ATask_PrintsItsConsentText(string task, string expected)
    {
        var (text, _) = await NodePolicyCommand.Create().RunAsync("explain", task);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }

    [Fact]
    public void Sentence_OfTheConsole_FollowsTheJob()
    {
        string schema = Folder.Write(
            "s.json",
            """{"target": "y", "fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "string", "categories": ["a", "b"]}]}"""
        );
        string SentenceOf(params string[] settings)
        {
            var job = JobFactory.Make(JobFile.Read(null, [$"schema={schema}", .. settings]));
            return job.Definition.Declaration.Sentence(job.Rules.Layout);
        }

        Assert.Contains("no sums", SentenceOf("model=trees", "layout=coopetitive"), StringComparison.Ordinal);
        Assert.Contains("every party's own", SentenceOf("layout=plain"), StringComparison.Ordinal);
        Assert.Equal(TrainingDeclarations.Linear.Sentence(Layout.Masked), SentenceOf("model=linear"));
    }

    [Theory]
    [InlineData("max-epsilon: 1", "epsilon=1", "")]
    [InlineData("max-epsilon: 0.3", "epsilon=0.3", "")]
    [InlineData("max-epsilon: 1", "epsilon=1.01", "max-epsilon")]
    [InlineData("max-epsilon: 1", "epsilon=1 delta=0.001", "max-epsilon")]
    [InlineData("max-epsilon: 1\nmax-delta: 1e-9", "epsilon=1", "max-epsilon")]
    [InlineData("min-k: 3", "epsilon=11", "max-epsilon")]
    [InlineData("max-epsilon: 3", "epsilon=3 model=external start=m evaluate=false", "")]
    [InlineData("max-epsilon: 1", "task=statistics schema=s.json", "max-epsilon")]
    [InlineData("max-epsilon: 1", "layout=ledger", "max-epsilon")]
    [InlineData("max-epsilon: 1", "layout=ledger epsilon-round=0.3 rounds=3", "")]
    [InlineData("max-epsilon: 1", "layout=ledger epsilon-round=0.3 rounds=4", "max-epsilon")]
    [InlineData("max-epsilon: 1", "layout=ledger epsilon=1 mini-batch=8", "")]
    [InlineData("max-epsilon: 1", "layout=ledger epsilon=1 epsilon-schedule=decaying", "")]
    [InlineData("max-epsilon: 1", "layout=ledger epsilon=1.1 epsilon-schedule=decaying", "max-epsilon")]
    [InlineData("layouts: masked", "layout=ledger", "layouts")]
    [InlineData("subjects: trees", "model=trees schema=s.json", "")]
    [InlineData("subjects: trees", "model=trees schema=s.json layout=coopetitive", "subjects")]
    [InlineData("training: false", "rounds=3", "training")]
    [InlineData("training: false", "layout=ledger", "training")]
    [InlineData("training: false", "task=evaluate models=m", "")]
    [InlineData("subjects: trees", "task=evaluate models=m curves=true", "subjects")]
    [InlineData("standardize: false", "schema=s.json", "standardize")]
    [InlineData("level: dp", "rounds=3", "level")]
    [InlineData("level: [dp, trial=strict]", "rounds=3", "")]
    [InlineData("level: [strict, trial=dp]", "rounds=3", "level")]
    [InlineData("level: strict", "standardize=true", "level")]
    public async Task Check_AJob_RefusesAsANodeWould(string policy, string job, string refusing)
    {
        string[] arguments =
        [
            "check",
            Folder.Write("p.yaml", policy),
            "--dataset=trial",
            "--json",
            .. job.Split(' ').Select(s => $"--set={s}"),
        ];
        using var output = new StringWriter();
        int code = await NodePolicyCommand.Create().Parse(arguments).InvokeAsync(new() { Output = output });

        var keys = JsonNode.Parse(output.ToString())!["refuses"]!.AsArray().Select(refusal => ((string)refusal!).Split(':')[0]);
        Assert.Equal((refusing, refusing.Length == 0 ? ExitCode.Success : ExitCode.Refused), (string.Join(' ', keys), code));
    }
}
