using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Pages;
using DemoFl.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// A server that takes jobs from its operators and runs one after another, each in a folder of its own. A job that was under way when the server stopped or died goes
/// on when it starts again. Dispose stops.
/// </summary>
internal sealed class JobServer : IAsyncDisposable
{
    private readonly Listener _listener;
    private readonly CancellationTokenSource _stop = new();

    private JobServer(ServerSettings settings, IJobDesk desk, JobStore book, Listener listener, TimeProvider clock)
    {
        _listener = listener;
        book.WarnOfDamage(listener.Loggers.CreateLogger<JobServer>());
        listener.Current.Jobs = new JobsView(book, job => RunOf(job)?.Rounds, job => RunOf(job)?.Progress) { Desk = desk };
        var loop = new JobLoop(settings, book, desk, new StandaloneJobRunner(settings, book, desk, listener, clock), listener, clock);
        Completion = Task.Run(() => loop.RunAsync(_stop.Token));

        LiveRun? RunOf(uint job) => listener.Current.Run is { } run && run.Job == job ? run : null;
    }

    /// <summary>Where nodes and operators connect, as http or https URL with the real port.</summary>
    public Uri Address => _listener.Address;

    /// <summary>Where the HTTP/1.1 pages are, or null.</summary>
    public Uri? Pages => _listener.Pages;

    /// <summary>Ends after <see cref="Stop"/>. Faults when what has become of a job cannot be written down.</summary>
    public Task Completion { get; }

    internal CurrentRun Current => _listener.Current;

    internal bool IsReady => _listener.Readiness.IsReady;

    /// <summary>Listens, and goes on with the jobs that are there.</summary>
    /// <param name="settings">With an admin token. The folder is that of all jobs; whether to resume is for each job to say.</param>
    /// <param name="desk">Knows what jobs are made of.</param>
    /// <param name="logging">Where log lines go.</param>
    /// <param name="clock">For deadlines.</param>
    /// <exception cref="IOException">The folder or the port is not usable; the message says which and what to do.</exception>
    /// <exception cref="InvalidDataException">The file of access tokens is damaged.</exception>
    /// <exception cref="ArgumentException">There is no admin token.</exception>
    public static async Task<JobServer> StartAsync(
        ServerSettings settings, IJobDesk desk, Action<ILoggingBuilder> logging, TimeProvider? clock = null)
    {
        if (settings.AdminToken is null)
        {
            throw new ArgumentException("A server that takes jobs needs an admin token.", nameof(settings)).DueToInput();
        }

        var (time, book) = (clock ?? TimeProvider.System, JobStore.Open(settings.Folder, desk: desk));
        var listener = await Listener.StartAsync(
            settings, Path.Combine(settings.Folder, RunFiles.Audit), logging, time,
            services => services.AddSingleton(provider => JobsService.Create(book, desk, provider)),
            web => web.MapGrpcService<JobsService>());
        return new JobServer(settings, desk, book, listener, time);
    }

    /// <summary>Asks for an orderly end; a job that is under way goes on at the next start.</summary>
    public void Stop()
    {
        _listener.Readiness.End();
        _stop.Cancel();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _listener.Readiness.End();
        await _stop.CancelAsync();
        await Task.WhenAny(Completion);
        await _listener.DisposeAsync();
        _stop.Dispose();
    }
}
