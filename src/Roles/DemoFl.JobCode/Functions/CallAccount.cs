using System.Text.Json;
using DemoFl.Coordinator.Storage;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Charges a job's calls to its limits before they are computed, and stores each result before it can leave. All results are kept while the
/// job is open: if a server could make one site forget a random result, it could subtract two totals in which only that site's part
/// differs. Their digests are kept for good, since only the server says that a job has ended. No step takes longer after more calls. Not
/// thread-safe.
/// </summary>
internal sealed class CallAccount
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int MaxArgumentsLength = 200;

    private readonly CallLog _log;
    private readonly string _results;

    /// <summary>The newest answered call with each hash.</summary>
    private readonly Dictionary<string, LoggedCall> _answered = [];

    private LoggedCall? _last;

    /// <summary>The bytes of the log's complete lines.</summary>
    private long _length;

    /// <param name="log">The job's folder.</param>
    /// <param name="results">The folder for the results of summed calls, which are needed only while the job is open.</param>
    /// <exception cref="InvalidDataException">A file is damaged or missing.</exception>
    public CallAccount(CallLog log, string results)
    {
        _log = log;
        _results = results;
        Job = log.ReadJob();
        if (Job is not null && !File.Exists(log.CallsPath))
        {
            throw new InvalidDataException($"{log.CallsPath} is missing. Stop the node, and restore the file from a backup.");
        }

        var calls = log.ReadCalls(out _length);
        calls.ForEach(Remember);
        Numbers = calls.Sum(call => call.Numbers);
    }

    /// <summary>Null before <see cref="Begin"/>.</summary>
    public LoggedJob? Job { get; private set; }

    public int Calls => _last?.Number ?? 0;

    public long Numbers { get; private set; }

    public void Begin(LoggedJob job)
    {
        PrivateFolder.Create(_log.Folder);
        if (!File.Exists(_log.CallsPath))
        {
            DurableFile.Write(_log.CallsPath, _ => { }, Private);
        }

        JsonLines.Replace(_log.JobPath, JsonSerializer.SerializeToUtf8Bytes(job, CallLogJson.Default.LoggedJob), isShared: false);
        SyncAncestors(_log.Folder);
        Job = job;
    }

    /// <summary>The stored result, if this call has one; otherwise null.</summary>
    public CallValue? StoredResultOf(FunctionCall call)
    {
        var logged = IsLast(call) ? _last : _answered.GetValueOrDefault($"{call.Hash}");
        if (logged is null || CallLog.ReadResult(PathOf(logged), logged) is not { } result)
        {
            return null;
        }

        if (logged.Outcome is null)
        {
            // The node was ended between the two writes of Store.
            Append(logged with { Outcome = LoggedCall.Answered, ResultSha256 = SiteData.DigestOf(result) });
        }

        return result;
    }

    /// <summary>Counts and logs a call. The last call is not charged again if it was interrupted before it had any outcome.</summary>
    /// <param name="call">The call.</param>
    /// <param name="arguments">Its checked arguments.</param>
    /// <param name="author">The job's author.</param>
    /// <param name="chargeProject">Charges the call of this number to the job's project, or throws.</param>
    /// <exception cref="CallFaultException">It would exceed a limit.</exception>
    public void Charge(FunctionCall call, MapValue arguments, string author, Action<int>? chargeProject = null)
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

        chargeProject?.Invoke(Calls + 1);
        var kept = KeptArguments.Of(arguments);
        var logged = new LoggedCall
        {
            Number = Calls + 1,
            Time = TimeProvider.System.GetUtcNow(),
            Function = call.Function,
            IsReleased = call.Layout.IsReleased,
            Arguments = Describe(arguments),
            Author = author,
            ArgumentsBytes = kept.Bytes,
            ArgumentsSha256 = SiteData.DigestOf(arguments),
            OmittedArguments = kept.Omitted,
            Numbers = call.Layout.Numbers,
            Sha256 = $"{call.Hash}",
        };
        WriteArguments(_log.ArgumentsPathOf(logged), kept.Values);
        Append(logged);
        Numbers += call.Layout.Numbers;
    }

    /// <summary>Returns the digest of a result that the charged call may have.</summary>
    /// <exception cref="CallFaultException">The call was answered before with another result, which has been deleted.</exception>
    public string RequireRepeatable(CallValue result)
    {
        string digest = SiteData.DigestOf(result);
        if (_answered.GetValueOrDefault(_last!.Sha256) is { } earlier && earlier.ResultSha256 != digest)
        {
            throw new CallFaultException(CallFault.NotRepeatable, $"the result differs from that of the same call {earlier.Number}");
        }

        return digest;
    }

    /// <summary>Stores the checked result of the charged call.</summary>
    /// <inheritdoc cref="RequireRepeatable" path="/exception"/>
    public void Store(CallValue result)
    {
        string digest = RequireRepeatable(result);
        var stored = new MapValue { ["call"] = ArrayValue.Of(Calls), ["result"] = result };
        if (!Directory.Exists(_results))
        {
            PrivateFolder.Create(_results);
            SyncAncestors(_results);
        }

        DurableFile.Write(PathOf(_last!), file => ValueFormat.Write(file, stored), Private);
        Append(_last! with { Outcome = LoggedCall.Answered, ResultSha256 = digest });
    }

    /// <summary>Ends the charged call, so that repeating it is a new one.</summary>
    public void Fail(CallFault fault) => Append(_last! with { Outcome = fault.Code });

    /// <summary>Makes a new folder's name durable, and those of the two above it, which may be new too.</summary>
    private static void SyncAncestors(string folder)
    {
        var parent = Directory.GetParent(folder);
        for (int level = 0; level < 3 && parent is not null; level++)
        {
            DurableFile.SyncDirectory(parent.FullName);
            parent = parent.Parent;
        }
    }

    /// <summary>A crash may have left the file of another call, which was never charged under this number.</summary>
    private static void WriteArguments(string path, MapValue arguments)
    {
        if (arguments.Items.Count == 0)
        {
            File.Delete(path);
        }
        else
        {
            DurableFile.Write(path, file => ValueFormat.Write(file, arguments), Private);
        }
    }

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
            TableValue table => $"a table of {Prose.Count(table.Rows, "row")}",
            null => "none",
            _ => "a list",
        };

    private bool IsLast(FunctionCall call) => _last?.Sha256 == $"{call.Hash}";

    private string PathOf(LoggedCall call) => call.IsReleased ? _log.TablePathOf(call) : Path.Combine(_results, $"{call.Number}");

    private void Remember(LoggedCall call)
    {
        _last = call;
        if (call.Outcome == LoggedCall.Answered)
        {
            _answered[call.Sha256] = call;
        }
    }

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
        Remember(call);
    }
}
