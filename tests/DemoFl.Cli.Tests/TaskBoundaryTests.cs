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
        "DemoFl.Node/ITrainer.cs",
        "/JobEntry.cs",
        "/Compatibility/",
        "/obj/",
    ];

    [Fact]
    public void Source_OutsideTasksAndFacades_NeverAsksForAJobsKind() =>
        Assert.Empty(
            from path in Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
            where !MayKnow.Any(path.Replace('\\', '/').Contains)
            from line in File.ReadLines(path).Index()
            where Kind().IsMatch(line.Item)
            select $"{Path.GetFileName(path)}:{line.Index + 1}"
        );

    [Theory]
    [InlineData("if (job.IsLedger)")]
    [InlineData("job is { IsPrivate: false }")]
    [InlineData("values.Task is not TrainingTask")]
    [InlineData("task as QueryTask")]
    [InlineData("_job.Subject is null")]
    [InlineData("job is { Subject: null, Rules.Groups: 0 }")]
    [InlineData("job.Model == TreeRun.Subject")]
    [InlineData("job.TaskName != \"trees\"")]
    public void Pattern_EachWayToAsk_IsRecognised(string line) => Assert.Matches(Kind(), line);

    [GeneratedRegex(
        @"\bIs(Ledger|Private|Query|Coopetitive)\b|\b(is|as|not|or|Task:) (Training|Trees|Ledger|Query|Study)Task\b"
            + @"|(job|Job|Terms)\.Subject is (not )?null|job is \{ Subject:|[=!]= (TreeRun\.Subject|TreeKeys\.|LedgerLayout\.)"
            + @"|(TaskName|Task\.Name) ([=!]=|is) "
    )]
    private static partial Regex Kind();
}
