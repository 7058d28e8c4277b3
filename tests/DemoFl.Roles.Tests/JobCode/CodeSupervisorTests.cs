using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode.Tests;

/// <summary>The supervisor's limit and replacement, with jobs that have no process. <see cref="SupervisionTests"/> has real ones.</summary>
public sealed class CodeSupervisorTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Open_OneMoreThanTheLimit_ClosesTheOldestIdleJobOfItsKind(bool isTraining)
    {
        await using var supervisor = new CodeSupervisor(TimeProvider.System);
        var ofOtherKind = Open(supervisor, OfferOf(100, !isTraining));
        Job[] jobs = [.. Enumerable.Range(1, CodeSupervisor.MaxOpen).Select(number => Open(supervisor, OfferOf(number, isTraining)))];
        Array.ForEach(jobs, job => job.IsRunning = job != jobs[2]);

        Open(supervisor, OfferOf(20, isTraining)).IsRunning = true;
        Assert.Equal([jobs[2]], jobs.Where(job => job.IsClosed));

        // Announcing a job again makes it the newest.
        Assert.Same(jobs[0], Open(supervisor, jobs[0].Offer));
        Open(supervisor, OfferOf(21, isTraining));
        Assert.Equal([jobs[1], jobs[2]], jobs.Where(job => job.IsClosed));
        Assert.False(ofOtherKind.IsClosed);
    }

    [Theory]
    [InlineData("without code")]
    [InlineData("refused")]
    [InlineData("of the other kind")]
    public async Task Open_AnotherAnnouncementOfItsRun_ClosesAJob(string announcement)
    {
        await using var supervisor = new CodeSupervisor(TimeProvider.System);
        var job = Open(supervisor, OfferOf(1, isTraining: false));
        var other = Open(supervisor, OfferOf(2, isTraining: false));

        switch (announcement)
        {
            case "without code":
                Assert.Null(supervisor.Open(job.Offer, () => null));
                break;
            case "refused":
                Assert.Throws<InvalidOperationException>(() => supervisor.Open(job.Offer, () => throw new InvalidOperationException()));
                break;
            default:
                Assert.NotSame(job, Open(supervisor, OfferOf(1, isTraining: true)));
                break;
        }

        Assert.True(job.IsClosed);
        Assert.False(other.IsClosed);
    }

    [Theory]
    [InlineData("another", false)]
    [InlineData("", false)]
    [InlineData("first", true)]
    public async Task Open_ItsRunInAnotherProjectOrWithNoise_ReplacesAJob(string project, bool hasNoise)
    {
        await using var supervisor = new CodeSupervisor(TimeProvider.System);
        var job = Open(supervisor, OfferOf(1, isTraining: true) with { Project = "first" });
        var terms = job.Offer.Terms with { Noise = hasNoise ? new NoiseTerms(1000, 9, 1, PrivacyUnit.Record) : null };

        Assert.NotSame(job, Open(supervisor, job.Offer with { Project = project, Terms = terms }));
        Assert.True(job.IsClosed);
    }

    [Fact]
    public async Task Open_WhileOthersClose_WaitsOnlyForItsOwnKindAndIgnoresTheirFailure()
    {
        var supervisor = new CodeSupervisor(TimeProvider.System);
        TaskCompletionSource ofTraining = new();
        TaskCompletionSource ofFunctions = new();
        Open(supervisor, OfferOf(1, isTraining: true)).Closed = ofTraining.Task;
        Open(supervisor, OfferOf(2, isTraining: false)).Closed = ofFunctions.Task;
        supervisor.Close((_, _) => true);

        var idle = Open(supervisor, OfferOf(3, isTraining: false)).Idle;
        Assert.False(idle.IsCompleted);
        ofFunctions.SetException(new IOException());
        await idle.WaitAsync(Timeouts.Hang);

        ofTraining.SetResult();
        await supervisor.DisposeAsync();
        Assert.Throws<ObjectDisposedException>(() => Open(supervisor, OfferOf(4, isTraining: true)));
    }

    private static Job Open(CodeSupervisor supervisor, JobOffer offer) => (Job)supervisor.Open(offer, () => idle => new Job(offer, idle))!;

    private static JobOffer OfferOf(int number, bool isTraining)
    {
        var terms = new JobTerms("external", default, 0, new ParameterLayout([new TensorShape("w", [1])]), Layout.Masked, 3, 3);
        terms = isTraining ? terms : terms with { Subject = FunctionsRun.Task };
        return new JobOffer(new RunId((ulong)number), terms, new V1.JobBrief { Number = (uint)number }, default);
    }

    private sealed class Job(JobOffer offer, Task idle) : ISupervisedJob
    {
        public PackageCheck? Packages => null;

        public JobOffer Offer => offer;

        public CodePermit Permit { get; } = new(isApproved: () => true, logStart: () => { });

        public Task Idle => idle;

        /// <summary>The end of its disposal.</summary>
        public Task Closed { get; set; } = Task.CompletedTask;

        public bool IsRunning { get; set; }

        public bool IsClosed { get; private set; }

        public void Halt() => IsRunning = false;

        public ValueTask DisposeAsync()
        {
            IsClosed = true;
            return new ValueTask(Closed);
        }
    }
}
