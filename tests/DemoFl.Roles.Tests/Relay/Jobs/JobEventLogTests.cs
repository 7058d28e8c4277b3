using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Diagnostics;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class JobEventLogTests : FolderTests
{
    private IEnumerable<Diagnostic?> Logged =>
        JobEventLog.Read(Folder[JobFolder.Events], 0).Select(read => RunLine.DiagnosticOf(RunLine.Parse(read.Line)));

    [Fact]
    public void AddMissedRounds_AfterAFailover_AddsTheEarlierCoordinatorsWarningsOnce()
    {
        Diagnostic[] found = [TrainingCodes.FeatureConstant.Of("x", "x is constant"), TrainingCodes.FeatureConstant.Of("y", "so is y")];
        new RunReport().WithDiagnostics(found).Write(Folder[RunReport.FileName]);
        using var log = new JobEventLog(Folder.Path);
        log.Write(RunLine.Of(found[0]));

        log.AddMissedRounds();

        Assert.Equal(found, Logged);
    }

    [Fact]
    public void Read_AnyByteOfALineChanged_WarnsOfTheDamage()
    {
        using (var log = new JobEventLog(Folder.Path))
        {
            log.Write(new RunLine.JobResumed());
        }

        byte[] whole = File.ReadAllBytes(Folder[JobFolder.Events]);
        for (int at = 0; at < whole.Length - 1; at++)
        {
            byte[] damaged = [.. whole];
            damaged[at] ^= 1;
            File.WriteAllBytes(Folder[JobFolder.Events], damaged);

            Assert.Equal(TrainingCodes.EventLogDamaged.Name, Assert.Single(Logged)?.Code);
        }
    }
}
