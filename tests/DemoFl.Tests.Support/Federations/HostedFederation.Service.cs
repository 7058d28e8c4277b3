using DemoFl.Cli.Tests;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Relay.Jobs;
using DemoFl.V1;

namespace DemoFl.Tests;

/// <summary>The administrator's side of a job service.</summary>
internal sealed partial class HostedFederation
{
    private readonly List<DrivenJob> _drivers = [];

    public JobServer Service => _service!;

    /// <summary>The options with which a command reaches the service.</summary>
    public string[] Connection => ["--server", $"{Address}", "--token-file", TokenFile, "--proxy", "none"];

    public JobClient Client => Connect(Stopping);

    private string TokenFile => _settings.TokenFile ?? Folder["token"];

    public JobClient Connect(CancellationToken cancellation) => Connect(TokenFile, cancellation);

    /// <summary>Creates a user, whose token is in the file of that name.</summary>
    public async Task<JobClient> AddUserAsync(string name, string role)
    {
        string[] line = ["token", "create", name, "--role", role, "--out", Folder[name], .. Connection];
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
        Assert.True(exitCode == 0, error);
        return Connect(Folder[name], Stopping);
    }

    /// <summary>Becomes the driver of a job of site functions, until the federation ends.</summary>
    public async Task<DrivenJob> AttachAsync(uint number)
    {
        var driver = await DrivenJob.AttachAsync(Connect, number, Stopping);
        _drivers.Add(driver);
        return driver;
    }

    public Task<JobEntry> EndOfAsync(uint job, Action<string>? showLine = null) =>
        Client.FollowAsync(job, endsAtRefusal: false, (_, line) => showLine?.Invoke(line));

    /// <summary>The result of a job that must succeed.</summary>
    public async Task<string> ResultAsync(uint number)
    {
        var job = await EndOfAsync(number);
        Assert.True(job.State == JobState.Succeeded, job.Reason);
        return await Client.ReadAsync(job, RunResults.Text) ?? "";
    }

    /// <summary>Waits for a job that must fail with these words.</summary>
    public async Task FailureAsync(uint number, string words)
    {
        var job = await EndOfAsync(number);
        Assert.Equal(JobState.Failed, job.State);
        Assert.Contains(words, job.Reason, StringComparison.Ordinal);
    }

    /// <summary>Waits until a job's account of its wait has these words, and returns it.</summary>
    public async Task<string> UntilWaitingAsync(uint number, string words)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            var job = await Client.ShowAsync(number);
            Assert.False(JobStore.IsOver(job), job.Reason);
            if (job.Waiting.Contains(words, StringComparison.Ordinal))
            {
                return job.Waiting;
            }

            await pace.WaitForNextTickAsync(Stopping);
        }
    }

    /// <summary>Reads one of the service's pages, with a character for each byte.</summary>
    public async Task<string> PageAsync(string route)
    {
        using var http = new HttpClient { BaseAddress = Service.Pages };
        http.DefaultRequestHeaders.Authorization = new("Bearer", AdminToken.Read(TokenFile));
        using var response = await http.GetAsync(route);
        return System.Text.Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync());
    }

    private JobClient Connect(string tokenFile, CancellationToken cancellation)
    {
        var connection = new OperatorConnection([Address]) { Proxy = ServerProxy.None, LocalTokenFile = tokenFile };
        return connection.Jobs(TextWriter.Null, cancellation);
    }
}
