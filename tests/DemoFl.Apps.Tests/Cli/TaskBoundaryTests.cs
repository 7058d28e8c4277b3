using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests;

/// <summary>Hosts and nodes ask a job for its properties. Only a task's own folder and the public facades know its kind.</summary>
public sealed partial class TaskBoundaryTests
{
    /// <summary>The tasks' folders, the facades that released programs read, and the code for earlier releases.</summary>
    private static readonly string[] MayKnow =
    [
        "DemoFl.Jobs/Tasks/",
        "DemoFl.Trees/",
        "/JobValues.",
        "DemoFl.Coordinator/Job.cs",
        "DemoFl.Coordinator/Definitions/TrainingDefinition.cs",
        "DemoFl.Coordinator/Checks/", // Training's own: only its definition creates them.
        "DemoFl.Node/ITrainer.cs",
        "/JobEntry.cs",
        "/Migration/",
        "/obj/",
    ];

    private static readonly string[] Hosts =
    [
        "DemoFl.Coordinator",
        "DemoFl.Node",
        "DemoFl.Mesh",
        "DemoFl.Relay",
        "DemoFl.Institution",
        "DemoFl.Hosting",
    ];

    [Fact]
    public void Source_OutsideTasksAndFacades_NeverAsksForAJobsKind() => Assert.Empty(LinesWith(Kind(), ""));

    /// <summary>An announcement and the best model's file list tensors for every task, so each reads the job's parameters once.</summary>
    [Fact]
    public void Hosts_UseTheTypesOfOneTask_OnlyToListTensors()
    {
        var files = Hosts.SelectMany(host => LinesWith(TaskType(), host)).Select(line => line.Split(':')[0]);
        Assert.Equal(["BestModel.cs", "JobAnnouncement.cs"], files.Order());
    }

    /// <summary>A node checks each of the protocol's two round requests against the job that it joined.</summary>
    [Fact]
    public void Hosts_TellRoundRequestsApart_OnlyToValidateThem() =>
        Assert.All(Hosts.SelectMany(host => LinesWith(RequestType(), host)), line =>
            Assert.StartsWith("AnnouncedJob.cs:", line, StringComparison.Ordinal)
        );

    [Fact]
    public void TrainerContract_FlagsOfACallsKind_AreReadInOneFile()
    {
        var files = LinesWith(CallFlag(), "").Select(line => line.Split(':')[0]);
        Assert.Equal(["TrainerCallKinds.cs"], files.Distinct());
    }

    [Theory]
    [InlineData("if (job.IsLedger)")]
    [InlineData("job is { IsPrivate: false }")]
    [InlineData("values.Task is not TrainingTask")]
    [InlineData("task as QueryTask")]
    [InlineData("_job.Subject is null")]
    [InlineData("job is { Subject: null, Rules.Groups: 0 }")]
    [InlineData("job.Model == TreeRun.Subject")]
    [InlineData("job.TaskName != \"trees\"")]
    [InlineData("task is CoxTask")]
    [InlineData("job.Subject?.Name")]
    [InlineData("job.Subject ?? \"training\"")]
    [InlineData("welcome.Job.Subject.Length == 0")]
    [InlineData("job.Definition.Handler is \"\"")]
    [InlineData("job.Definition is SumsDefinition")]
    [InlineData("report is { Subject: null }")]
    public void Pattern_EachWayToAsk_IsRecognised(string line) => Assert.Matches(Kind(), line);

    [Theory]
    [InlineData("step.State is TrainingState { History: { } history }")]
    [InlineData("rounds as TreeRun")]
    [InlineData("job.Parameters.Length")]
    [InlineData("job.Begin is { } begin")]
    [InlineData("(trainer as Node.TableTrainer)?.MinRows")]
    [InlineData("view.Plan is null ? [] : [StudyPlan.Name]")]
    [InlineData("declared.IsTraining")]
    [InlineData("declared != TrainingDeclarations.PrivateTrainer")]
    [InlineData("TreesFile.Read(path)")]
    public void Pattern_EachUseOfATasksType_IsRecognised(string line) => Assert.Matches(TaskType(), line);

    [Theory]
    [InlineData("(order as RoundSpec)?.Training")]
    [InlineData("effect is { Spec: RoundSpec { Purpose: RoundPurpose.Calibration } }")]
    [InlineData("SubjectOrder other => other.Terms.Subject,")]
    [InlineData("((SubjectOrder)order).Terms")]
    public void Pattern_EachTestOfARequestsType_IsRecognised(string line) => Assert.Matches(RequestType(), line);

    private static IEnumerable<string> LinesWith(Regex pattern, string project) =>
        from path in Directory.EnumerateFiles(Path.Combine(Repository.Root, "src", project), "*.cs", SearchOption.AllDirectories)
        where !MayKnow.Any(path.Replace('\\', '/').Contains)
        from line in File.ReadLines(path).Index()
        where pattern.IsMatch(line.Item)
        select $"{Path.GetFileName(path)}:{line.Index + 1}";

    [GeneratedRegex(
        @"\bIs(Ledger|Private|Query|Coopetitive)\b|\b(is|as|not|or|case|Task:) (?!TableTask)[A-Z]\w+Task\b"
            + @"|(job|Job|Terms)\.Subject( (is|is not|==|!=) null|\?\.| \?\? ""training|\.Length == 0)|job is \{ Subject:|\{ Subject: null"
            + @"|[=!]= (TreeRun\.Subject|TreeKeys\.|LedgerLayout\.)|(TaskName|Task\.Name|Definition\.Handler) ([=!]=|is) "
            + @"|(?<!class )\b(Training|Sums)Definition\b"
    )]
    private static partial Regex Kind();

    [GeneratedRegex(
        @"\b(Training|Tree|Plan|Study)State\b|\b(is|as|not|or|case) (Training|Table|\w*Tree|Study|Plan)Run\b"
            + @"|[jJ]ob\.(Parameters|Begin|About)\b|\bas (Node\.)?TableTrainer\b|\[StudyPlan\.Name\]|\bTreesFile\."
            + @"|\bnew TrainingChecks\b|\bIsTraining\b|[=!]= \w*Declarations\.\w+\b(?!\()"
    )]
    private static partial Regex TaskType();

    [GeneratedRegex(
        @"(\b(is|as|not|or|case) |: )(RoundSpec|SubjectOrder)\b|\((RoundSpec|SubjectOrder)\)|^\s*(RoundSpec|SubjectOrder) .*=>"
    )]
    private static partial Regex RequestType();

    [GeneratedRegex(@"\bOnlyEvaluates\b|\.Plan\.Stage\b")]
    private static partial Regex CallFlag();
}
