using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;

namespace DemoFl.Cli.Commands.Drive;

/// <summary>
/// The dialogue of <c>demofl drive</c> with a driver's library: requests and events are JSON lines, and values are files in the exchange
/// folder. <c>docs/develop/site-functions.md</c> specifies it.
/// </summary>
internal sealed class DriveDialogue(string exchange, TextWriter output)
{
    private const string Call = "call";
    private const string Cancel = "cancel";
    private const string Close = "close";

    private readonly EventLines _events = new(output);
    private readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();

    public void Report(string reason, TimeSpan time) => _events.Write(new DriveLine.Progress(reason, (long)time.TotalSeconds));

    /// <summary>Serves requests until one closes the job, or the input ends.</summary>
    public async Task RunAsync(DriverSession session, TextReader input, CancellationToken stop)
    {
        var functions = session.Functions?.Select(mark => new DriveLine.ListedFunction(mark.Name, mark.Kind));
        _events.Write(new DriveLine.Opened(session.Job.Number, functions?.ToArray()));

        // A read of the console blocks its thread, and cannot be cancelled.
        new Thread(() => ReadAll(input)) { IsBackground = true, Name = "requests" }.Start();
        await foreach (var request in _requests.Reader.ReadAllAsync(stop))
        {
            switch (request)
            {
                case { Op: Call, Function: { } function }:
                    await ServeAsync(session, function, stop);
                    break;
                case { Op: Cancel }:
                    // It has crossed its call's answer.
                    break;
                case { Op: Close }:
                    await session.CloseAsync();
                    _events.Write(new DriveLine.Closed());
                    return;
                default:
                    throw new CliException("A line of input is no request. Send a JSON object whose op is call, cancel or close.");
            }
        }
    }

    private static Request Parse(string line)
    {
        try
        {
            var fields = JsonNode.Parse(line) as JsonObject;
            return new Request(fields?["op"]?.ToString(), fields?["function"]?.ToString());
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return new Request(Op: null, Function: null);
        }
    }

    private static DriveLine.SiteFault[] FaultsOf(Exception failure) =>
        failure switch
        {
            CallFailedException sites => [.. sites.Faults.Select(site => new DriveLine.SiteFault(site.Key, site.Value.Code))],
            SampleFailedException sample => [new("", sample.Fault.Code)],
            _ => [],
        };

    private void ReadAll(TextReader input)
    {
        try
        {
            while (input.ReadLine() is { } line)
            {
                _requests.Writer.TryWrite(Parse(line));
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // A broken input has ended.
        }

        _requests.Writer.Complete();
    }

    /// <summary>
    /// Makes one call. If the input ends meanwhile, the call is left to the server, where a resumed driver finds its answer.
    /// </summary>
    private async Task ServeAsync(DriverSession session, string function, CancellationToken stop)
    {
        using var cancel = new CancellationTokenSource();
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var calling = CallAsync(session, function, cancel.Token);
        var next = _requests.Reader.WaitToReadAsync(answered.Token).AsTask();
        if (await Task.WhenAny(calling, next) == calling)
        {
            await answered.CancelAsync();
        }
        else if (!await next)
        {
            return;
        }
        else if (_requests.Reader.TryPeek(out var request) && request.Op == Cancel)
        {
            await cancel.CancelAsync();
        }

        await calling.WaitAsync(stop);
    }

    private async Task CallAsync(DriverSession session, string function, CancellationToken cancel)
    {
        try
        {
            var result = await session.CallAsync(RequestFile.Read(Path.Combine(exchange, "request"), function), cancel);
            using (var reply = File.Create(Path.Combine(exchange, "reply")))
            {
                ValueFormat.Write(reply, result.Value);
            }

            _events.Write(new DriveLine.Answered(result.Record.Position, result.IsStored, session.Versions));
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            _events.Write(new DriveLine.Cancelled());
        }
        catch (Exception e) when (DriverSession.IsFailedCall(e))
        {
            _events.Write(new DriveLine.CallFailed(e.Message, FaultsOf(e)));
        }
    }

    private sealed record Request(string? Op, string? Function);
}
