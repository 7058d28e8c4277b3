using DemoFl.Rounds;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Trees hold out persons, and their minimum counts count them.</summary>
public sealed class TreePersonsTests : VisitsTests
{
    [Fact]
    public async Task Leaves_OfVisits_HaveTenPatientsEach()
    {
        Write(Enumerable.Range(0, 100));
        var model = TreeRun.ModelOf(await RunAsync(JobOf("task=trees", "rounds=1", "max-depth=6", "held-out=0")));
        using var rows = ((ITableModel)model).OpenRows(Table);

        var leaves = model.Answer(rows).Index().ToLookup(row => row.Item.Outputs.Span[1], row => row.Index / Visits);

        Assert.InRange(model.Trees[0].Count(node => node.Split is null), 2, 10);
        Assert.All(leaves, patients => Assert.InRange(patients.Distinct().Count(), 10, 90));
    }

    [Fact]
    public async Task Run_OfManyRowsOfFewPatients_IsRefused()
    {
        Write(Enumerable.Range(0, 19));

        var refusal = await Assert.ThrowsAsync<UnusableSumException>(() => RunAsync(JobOf("task=trees", "rounds=1")));

        Assert.Contains("19 persons together", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithTwoMorePatientsThanAnEarlierOne_IsRefused()
    {
        Write(Enumerable.Range(0, 100));
        await RunAsync(JobOf("task=trees"), rounds: 1, keepsBook: true);
        Write(Enumerable.Range(0, 102));

        await Assert.ThrowsAsync<NoAnswerException>(() => RunAsync(JobOf("task=trees"), rounds: 1, keepsBook: true));
    }

    [Theory]
    [InlineData("patient_id")]
    [InlineData("label")]
    public async Task Run_AfterOnePatientsValuesChanged_IsRefusedAlsoIfTheLogBeganWithoutPersons(string firstIdentifier)
    {
        Write(Enumerable.Range(0, 100), firstIdentifier);
        await BeginAsync();
        Write(Enumerable.Range(0, 100));
        await BeginAsync();

        // Two columns change, because two values can share a bucket of a sketch.
        string text = await File.ReadAllTextAsync(Table);
        for (int visit = 0; visit < Visits; visit++)
        {
            text = text.Replace($"p50,50,{visit},", "p50,450,19,", StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(Table, text);

        await Assert.ThrowsAsync<NoAnswerException>(BeginAsync);

        Task BeginAsync() => RunAsync(JobOf("task=trees"), rounds: 1, keepsBook: true);
    }

    [Fact]
    public void CoopetitiveBins_OfVisits_CountEachPatientOnce()
    {
        Write(Enumerable.Range(0, 30));
        var task = JobOf().Table!;

        long[] answer = JointBinning.Begin(task).Answer(PartyTable.Read(Source.TableOf(0), task, salt: null, default));

        // Each of the three features has a grid.
        Assert.Equal(3 * 30, answer.Skip(1).Sum());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ResumedRun_OfVisits_HoldsOutWholePatientsOrIsRefused(bool isOfRelease4)
    {
        Write(Enumerable.Range(0, 100));
        var progress = TreeState.Of(await RunAsync(JobOf("task=trees", "rounds=1", "max-depth=1"))).Progress;
        var source = (isOfRelease4 ? Source with { State = Folder["empty"] } : Source).TableOf(0);
        var table = PartyTable.Read(source, progress.Task, salt: null, default);

        // With the patient's number as the target, the held-out rows show whose they are.
        table = table with { Targets = [.. Enumerable.Range(0, 100).SelectMany(patient => Enumerable.Repeat((float)patient, Visits))] };
        if (isOfRelease4)
        {
            Assert.Contains("holds out rows and not persons", Assert.Throws<NoAnswerException>(Grower).Message, StringComparison.Ordinal);
            return;
        }

        var heldOut = Grower().HeldOut(progress, 0).ToArray();

        Assert.NotEmpty(heldOut);
        Assert.All(heldOut.CountBy(row => row.Target), patient => Assert.Equal(Visits, patient.Value));

        TreeGrower Grower() => new(progress, table, Workers.All, new PartyDraws(source, default));
    }

    /// <summary>A second copy of a patient's rows changes the draws of the first.</summary>
    [Theory]
    [InlineData(5, true)]
    [InlineData(200, false)]
    public async Task ResumedRun_WithAppendedRows_IsRefusedIfOtherDrawsChange(int appended, bool isRefused)
    {
        Write(Enumerable.Range(0, 200), "label");
        var state = await RunAsync(JobOf("task=trees", "rounds=1", "max-depth=1"));
        Write(Enumerable.Range(0, 200).Append(appended), "label");

        var refusal = await Record.ExceptionAsync(ResumeAsync);

        Assert.Equal(isRefused, refusal is not null);
        Assert.Equal(isRefused, refusal is NoAnswerException && refusal.Message.Contains("restore the table", StringComparison.Ordinal));
        Write(Enumerable.Range(0, 200), "label");
        await ResumeAsync();

        Task ResumeAsync() => RunAsync(JobOf("task=trees", "rounds=2", "max-depth=1"), state);
    }

    private async Task<SubjectState> RunAsync(Relay.Job job, SubjectState? state = null, int rounds = int.MaxValue, bool keepsBook = false)
    {
        var party = new TreeParty(() => Source.TableOf(0), keepsBook: keepsBook);
        var federation = new DirectFederation(job.About) { Sites = new([party]) };
        await federation.RunAsync(state ?? job.Begin!, rounds);
        return federation.State;
    }
}
