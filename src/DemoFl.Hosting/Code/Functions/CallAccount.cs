using System.Text.Json;
using DemoFl.Coordinator.Storage;
using DemoFl.Functions;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Charges a job's calls to its limits before they are computed, and stores each result before it can leave. One charge therefore never
/// gives two results, whatever is repeated or restarted. No step takes longer after more calls. Not thread-safe.
/// </summary>
internal sealed class CallAccount
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int MaxArgumentsLength = 200;

    private readonly CallLog _log;
    private readonly string _lastResult;

    private LoggedCall? _last;

    /// <summary>The bytes of the log's complete lines.</summary>
    private long _length;

    /// <param name="log">The job's folder.</param>
    /// <param name="lastResult">The file for the result of the last summed call, which is needed only while the job is open.</param>
    /// <exception cref="InvalidDataException">A file is damaged or missing.</exception>
    public CallAccount(CallLog log, string lastResult)
    {
        _log = log;
        _lastResult = lastResult;
        Job = log.ReadJob();
        if (Job is not null && !File.Exists(log.CallsPath))
        {
            throw new InvalidDataException($"{log.CallsPath} is missing. Stop the node, and restore the file from a backup.");
        }

        var calls = log.ReadCalls(out _length);
        _last = calls.LastOrDefault();
        Numbers = calls.Sum(call => call.Numbers);
    }

    /// <summary>Null before <see cref="Begin"/>.</summary>
    public LoggedJob? Job { get; private set; }

    public int Calls => _last?.Number ?? 0;

    public long Numbers { get; private set; }

    private string ResultPath => _last!.IsReleased ? _log.TablePathOf(_last) : _lastResult;

    public void Begin(LoggedJob job)
    {
        PrivateFolder.Create(_log.Folder);
        PrivateFolder.Create(Path.GetDirectoryName(_lastResult)!);
        if (!File.Exists(_log.CallsPath))
        {
            DurableFile.Write(_log.CallsPath, _ => { }, Private);
        }

        JsonLines.Replace(_log.JobPath, JsonSerializer.SerializeToUtf8Bytes(job, CallLogJson.Default.LoggedJob), isShared: false);
        foreach (string parent in Ancestors(_log.Folder).Take(3))
        {
            DurableFile.SyncDirectory(parent);
        }

        Job = job;
    }

    /// <summary>The stored result, if this call is the last one and has one; otherwise null.</summary>
    public CallValue? StoredResultOf(FunctionCall call)
    {
        if (!IsLast(call) || CallLog.ReadResult(ResultPath, _last!) is not { } result)
        {
            return null;
        }

        if (_last!.Outcome is null)
        {
            // The node was ended between the two writes of Store.
            Append(_last with { Outcome = LoggedCall.Answered });
        }

        return result;
    }

    /// <summary>Counts and logs a call. The last call is not charged again if it was interrupted before it had any outcome.</summary>
    /// <exception cref="CallFaultException">It would exceed a limit.</exception>
    public void Charge(FunctionCall call, MapValue arguments)
    {
        if (IsLast(call) && _last!.Outcome is null)
        {
            return;
        }

        if (Calls >= Job!.MaxCalls || call.Layout.Numbers > Job.MaxNumbers - Numbers)
        {
            throw new CallFaultException(
                CallFault.Limit,
                $"the job has used {Calls} of {Job.MaxCalls} calls and {Numbers} of {Job.MaxNumbers} numbers, "
                    + $"and this call has {call.Layout.Numbers} numbers"
            );
        }

        Append(
            new LoggedCall
            {
                Number = Calls + 1,
                Time = TimeProvider.System.GetUtcNow(),
                Function = call.Function,
                IsReleased = call.Layout.IsReleased,
                Arguments = Describe(arguments),
                Numbers = call.Layout.Numbers,
                Sha256 = $"{call.Hash}",
            }
        );
        Numbers += call.Layout.Numbers;
    }

    /// <summary>Stores the checked result of the charged call.</summary>
    public void Store(CallValue result)
    {
        var stored = new MapValue { ["call"] = ArrayValue.Of(Calls), ["result"] = result };
        DurableFile.Write(ResultPath, file => ValueFormat.Write(file, stored), Private);
        Append(_last! with { Outcome = LoggedCall.Answered });
    }

    /// <summary>Ends the charged call, so that repeating it is a new one.</summary>
    public void Fail(CallFault fault) => Append(_last! with { Outcome = fault.Code });

    private static IEnumerable<string> Ancestors(string path) =>
        Path.GetDirectoryName(Path.GetFullPath(path)) is { } parent ? Ancestors(parent).Prepend(parent) : [];

    private static string Describe(MapValue arguments)
    {
        var named = arguments.Items.Take(MaxArgumentsLength).Select(argument => $"{argument.Key} = {Describe(argument.Value)}");
        string text = string.Join(", ", named);
        return text.Length <= MaxArgumentsLength ? text : $"{string.Concat(text.EnumerateRunes().Take(MaxArgumentsLength))}...";
    }

    private static string Describe(CallValue? value) =>
        value switch
        {
            TextValue text => $"\"{text.Text}\"",
            ArrayValue { Elements.Length: 1 } single => single.TextAt(0) ?? "missing",
            ArrayValue { Dimensions: [<= 5] } few => $"[{string.Join(", ", Enumerable.Range(0, few.Elements.Length).Select(few.TextAt))}]",
            ArrayValue array => $"{string.Join(" x ", array.Dimensions)} values",
            TableValue table => $"a table of {table.Rows} rows",
            null => "none",
            _ => "a list",
        };

    private bool IsLast(FunctionCall call) => _last?.Sha256 == $"{call.Hash}";

    private void Append(LoggedCall call)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(call, CallLogJson.Default.LoggedCall), (byte)'\n'];
        using (var file = new FileStream(_log.CallsPath, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            if (file.Length > _length)
            {
                file.SetLength(_length);
            }

            file.Position = _length;
            file.Write(line);
            file.Flush(flushToDisk: true);
        }

        _length += line.Length;
        _last = call;
    }
}
