using System.Globalization;
using System.Text;
using System.Text.Json;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace DemoFl.Relay.Pages;

/// <summary>
/// What the console shows, once as JSON or from then on as Server-Sent Events. Nothing is queued for anybody: a watcher that has taken one frame gets what has
/// changed since, however much that is, and one that takes nothing is cut off by the pages' pace.
/// </summary>
internal sealed class LiveUpdates(
    CurrentRun current, ServerSettings settings, HostLimits limits, TimeProvider clock, IHostApplicationLifetime lifetime, PageAccess access)
{
    /// <summary>The cursor where there is no run.</summary>
    private const string NoRun = "none";

    /// <summary>What a cursor has between the run's changes and the jobs'.</summary>
    private const char JobsMark = '~';

    private readonly AddressQuota _watchers = new(limits.MaxWatchers, limits.MaxWatchersPerAddress);

    private string CursorFor(Caller? caller) => CursorOf(current.RunFor(caller)?.Window.LatestCursor() ?? NoRun, current.Jobs?.LastChange);

    /// <summary>Everything there is to see.</summary>
    public byte[] Everything(HttpContext http) => Json(http, Since(null, access.CallerOf(http)));

    /// <summary>Sends frames until the watcher has gone or the server stops; then the last one.</summary>
    public async Task RunAsync(HttpContext http, string address)
    {
        if (_watchers.Take(address) is not null)
        {
            // The page asks from time to time instead.
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        try
        {
            var headers = http.Response.Headers;
            (headers.ContentType, headers.CacheControl, headers["X-Accel-Buffering"]) = ("text/event-stream", "no-store", "no");
            if (!HttpMethods.IsHead(http.Request.Method))
            {
                await SendAsync(http, http.Request.Headers["Last-Event-ID"]);
            }
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The watcher has gone.
        }
        finally
        {
            _watchers.Return(address);
        }
    }

    private async Task SendAsync(HttpContext http, string? cursor)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        using var pace = new PeriodicTimer(limits.WatchPace, clock);
        long sent = clock.GetTimestamp();
        cursor = await SendFrameAsync(http, cursor);
        while (await NextAsync(pace, ended.Token))
        {
            // Bytes and queues change without a number of their own, and whoever has gone without a word is found out by writing.
            if (CursorFor(access.CallerOf(http)) != cursor || clock.GetElapsedTime(sent) >= limits.WatchPulse)
            {
                sent = clock.GetTimestamp();
                cursor = await SendFrameAsync(http, cursor);
            }
        }

        await SendFrameAsync(http, cursor);
    }

    private async Task<string> SendFrameAsync(HttpContext http, string? cursor)
    {
        var frame = Since(cursor, access.CallerOf(http));
        byte[] content = [.. Encoding.ASCII.GetBytes($"id: {frame.Cursor}\ndata: "), .. Json(http, frame), .. "\n\n"u8];
        await http.Response.Body.WriteAsync(content, http.RequestAborted);
        await http.Response.Body.FlushAsync(http.RequestAborted);
        return frame.Cursor;
    }

    /// <summary>Jobs outlive a run, and have changes of their own.</summary>
    private static string CursorOf(string run, long? jobs) => jobs is { } change ? string.Create(CultureInfo.InvariantCulture, $"{run}{JobsMark}{change}") : run;

    private ConsoleFrame Since(string? cursor, Caller? caller)
    {
        string[] seen = cursor?.Split(JobsMark) ?? [];
        var frame = RunSince(seen.FirstOrDefault(), caller);
        if (current.Jobs is { } jobs)
        {
            // A cursor of another run may be of another process, whose changes had other numbers.
            long change = !frame.Whole && long.TryParse(seen.ElementAtOrDefault(1), NumberStyles.None, CultureInfo.InvariantCulture, out long known) ? known : 0;
            var (rows, last) = jobs.Since(change, caller);
            var hidden = jobs.HiddenFrom(caller);
            frame = frame with
            {
                Cursor = CursorOf(frame.Cursor, last), Jobs = rows, Listed = [.. jobs.ListedFor(caller).Select(j => j.Number)],
                HidesJobs = caller is null && hidden.Count > 0, Busy = hidden.Any(job => job.State == V1.JobState.Running),
            };
        }
        else if (current.Attendance is not null)
        {
            frame = frame with { HasMembers = true };
        }

        return current.Servers?.Look() is { } servers
            ? frame with { Servers = servers, Advice = current.Servers.AdviceFor(servers) }
            : frame;
    }

    private ConsoleFrame RunSince(string? cursor, Caller? caller) =>
        current.RunFor(caller)?.Window.Since(cursor, settings.AdminToken is not null)
        ?? new ConsoleFrame(NoRun, Whole: true, clock.GetUtcNow().ToUnixTimeMilliseconds(), Run: null, Load: null, [], [], []);

    private byte[] Json(HttpContext http, ConsoleFrame frame) => JsonSerializer.SerializeToUtf8Bytes(
        access.MayView(http) ? frame : AnonymousFrame.Of(frame), ConsoleJson.Default.ConsoleFrame);

    private static async Task<bool> NextAsync(PeriodicTimer pace, CancellationToken ended)
    {
        try
        {
            return await pace.WaitForNextTickAsync(ended);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
