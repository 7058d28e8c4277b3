using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using DemoFl.Consent;

namespace DemoFl.Sites;

/// <summary>
/// Tells an owner of new requests, by a message and by running their program. The program gets the request's ID and kind as arguments.
/// Text that an analyst wrote reaches it only as JSON on standard input, and nothing about rows does. Thread-safe, and never blocks.
/// </summary>
internal sealed class RequestNotifier : IDisposable
{
    /// <summary>A server cannot make the node start more than one process at a time, or queue more than this many.</summary>
    private const int MaxQueued = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>A node that exits because of a refusal waits this long for the program to announce it.</summary>
    private static readonly TimeSpan LimitAtExit = TimeSpan.FromSeconds(5);

    private readonly Channel<RequestNotice> _queue = Channel.CreateBounded<RequestNotice>(MaxQueued);
    private readonly CancellationTokenSource _exit = new();
    private readonly string _state;
    private readonly Action<string> _say;
    private readonly Task _calls;

    /// <param name="program">The owner's program, or null.</param>
    /// <param name="state">The state folder.</param>
    /// <param name="say">Shows a line to the owner.</param>
    /// <param name="clock">Limits the program's time.</param>
    public RequestNotifier(string? program, string state, Action<string> say, TimeProvider clock)
    {
        _state = state;
        _say = line => say(TextTable.Printable(line));
        _calls = program is null ? Task.CompletedTask : Task.Run(() => CallAllAsync(program, clock));
    }

    /// <summary>Shows a line to the owner.</summary>
    public void Say(string line) => _say(line);

    /// <summary>The gate for asks outside a node's job, such as those of an institution.</summary>
    public Gate GateOfNode => new() { Requests = new NodeRequests(_state, node: "", Announce) };

    public void Announce(Request request)
    {
        var (place, decision) = request.Lead;
        var ask = decision.Ask;

        // The node itself says why it stays out of a job, and what a new roster changes.
        if (ask.Kind is not (AskKind.Job or AskKind.Code or AskKind.Roster))
        {
            string command = new RequestNumbers(_state).CommandFor(request);
            _say($"{place.Name}: {ask.Subject} waits for your approval. Review it with {command}.");
        }

        string? table = ask.Kind != AskKind.Roster && Path.IsPathRooted(place.Name) ? place.Name : null;
        _queue.Writer.TryWrite(new RequestNotice(ask.Id, ask.Kind, ask.Title, ask.Author, table, _state));
    }

    public void Dispose()
    {
        if (_queue.Writer.TryComplete())
        {
            _exit.CancelAfter(LimitAtExit);
            _calls.GetAwaiter().GetResult();
            _exit.Dispose();
        }
    }

    private static async Task FeedAsync(StreamWriter input, RequestNotice notice)
    {
        await using (input)
        {
            await input.WriteLineAsync(JsonSerializer.Serialize(notice, RequestNoticeJson.Default.RequestNotice));
        }
    }

    private async Task CallAllAsync(string program, TimeProvider clock)
    {
        await foreach (var notice in _queue.Reader.ReadAllAsync())
        {
            if (!_exit.IsCancellationRequested && await FailureOfAsync(program, notice, clock) is { } failure)
            {
                string text = $"--on-request {program} {failure}. The request {notice.Id} still waits.";
                DiagnosticSink.ReportAgain(NodeCodes.OnRequestFailed.Of(notice.Id, text));
            }
        }
    }

    private async Task<string?> FailureOfAsync(string program, RequestNotice notice, TimeProvider clock)
    {
        var start = StartInfo.Of(program, [notice.Id, notice.Kind]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        using var timeout = new CancellationTokenSource(Limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _exit.Token);
        try
        {
            using var process = Process.Start(start)!;

            // The program need not read its input, and its output must not mix with the node's JSON.
            _ = Task.WhenAll(FeedAsync(process.StandardInput, notice), PipeLines.DiscardAsync(process.StandardOutput.BaseStream))
                .ContinueWith(pipes => pipes.Exception, TaskScheduler.Default);
            await process.WaitForExitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (process.HasExited)
            {
                return process.ExitCode == 0 ? null : $"ended with exit code {process.ExitCode}";
            }

            process.Kill(entireProcessTree: true);
            return "did not end in time, and was stopped";
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or AggregateException)
        {
            return $"failed: {e.Message.TrimEnd('.')}";
        }
    }
}

/// <summary>The JSON that an owner's program reads from standard input.</summary>
internal sealed record RequestNotice(string Id, string Kind, string Title, string Author, string? Table, string StateFolder);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RequestNotice))]
internal sealed partial class RequestNoticeJson : JsonSerializerContext;
