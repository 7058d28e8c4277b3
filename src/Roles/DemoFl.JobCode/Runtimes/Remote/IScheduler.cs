namespace DemoFl.JobCode;

/// <summary>The owner's settings for a scheduler, which runs a job's code on another machine.</summary>
internal interface IScheduler
{
    /// <summary>Room for the agent, and for the values that it passes on.</summary>
    const long AgentMebibytes = 256;

    static readonly TimeSpan DefaultIdle = TimeSpan.FromMinutes(5);

    string Name { get; }

    /// <summary>What the owner can check if an allocation ends before the code starts.</summary>
    string Remedy { get; }

    /// <summary>The words that start this program.</summary>
    string[] Program { get; }

    /// <summary>The time without work after which a job gives its allocation back.</summary>
    TimeSpan Idle { get; }

    IAllocation Allocation(RemoteLaunch launch);
}

/// <summary>One request to a scheduler, to run an agent. Disposal gives the allocation or its place in the queue back.</summary>
internal interface IAllocation : IAsyncDisposable
{
    /// <exception cref="CodeException">The scheduler refuses it.</exception>
    Task RequestAsync();

    /// <summary>Blocks until the agent runs, and may have the code and the data. Disposal may come meanwhile.</summary>
    /// <exception cref="CodeException">The agent cannot start, or is not isolated.</exception>
    /// <exception cref="IOException">The allocation has ended.</exception>
    SealedChannel Connect();

    /// <summary>After the channel has failed: the limit for which the scheduler has ended the agent, in words; or null.</summary>
    Task<string?> BreachAsync() => Task.FromResult<string?>(null);

    /// <summary>After the channel has failed: whether the allocation has reached its time limit.</summary>
    Task<bool> HasTimedOutAsync() => Task.FromResult(false);
}
