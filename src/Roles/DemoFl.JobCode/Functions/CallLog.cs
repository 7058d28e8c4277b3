using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;

namespace DemoFl.JobCode;

/// <summary>A job of site functions as a node has recorded it at its first call.</summary>
internal sealed record LoggedJob
{
    public required string Run { get; init; }
    public required uint Number { get; init; }
    public required string Name { get; init; }
    public required string Author { get; init; }
    public required string Purpose { get; init; }

    /// <summary>The dataset's name; empty for the unnamed one.</summary>
    public required string Dataset { get; init; }

    /// <summary>The hash of the code; empty for a party's own functions.</summary>
    public required string Code { get; init; }
    public required int MaxCalls { get; init; }
    public required long MaxNumbers { get; init; }

    /// <inheritdoc cref="FunctionsRequest.Released"/>
    public string[]? Released { get; init; }

    /// <summary>The digest of the data, which every call must find unchanged.</summary>
    public required string Data { get; init; }
    public required DateTimeOffset Time { get; init; }
}

/// <summary>A call that a node has charged to a job's limits.</summary>
internal sealed record LoggedCall
{
    /// <summary>The <see cref="Outcome"/> of a call whose result was ready to leave.</summary>
    public const string Answered = "answered";

    /// <summary>Counts from 1, including failed and cancelled calls.</summary>
    public required int Number { get; init; }
    public required DateTimeOffset Time { get; init; }
    public required string Function { get; init; }
    public required bool IsReleased { get; init; }

    /// <summary>A short description. It has the analyst's own text.</summary>
    public required string Arguments { get; init; }

    /// <summary>The caller as the server has named her for this call; null if the line lacks her.</summary>
    public string? Author { get; init; }

    /// <summary>The size of this site's arguments in the <see cref="ValueFormat"/>; null if the line lacks it.</summary>
    public long? ArgumentsBytes { get; init; }

    /// <summary>The hash of those bytes.</summary>
    public string? ArgumentsSha256 { get; init; }

    /// <inheritdoc cref="KeptArguments.Omitted"/>
    public int? OmittedArguments { get; init; }
    public required long Numbers { get; init; }

    /// <summary>The hash of the <see cref="FunctionCall"/>.</summary>
    public required string Sha256 { get; init; }

    /// <summary><see cref="Answered"/> or the code of a fault; null for a call that is under way, or was abandoned.</summary>
    public string? Outcome { get; init; }

    /// <summary>The digest of an answered call's result, which outlasts the result itself.</summary>
    public string? ResultSha256 { get; init; }
}

/// <summary>
/// Reads the folder in which a node records one job's calls. It outlives the job, so that the owner can look back, and a resumed job keeps
/// its counts. <see cref="CallAccount"/> writes it. A damaged file is an <see cref="InvalidDataException"/>.
/// </summary>
/// <param name="Folder">The folder, which need not exist.</param>
internal sealed record CallLog(string Folder)
{
    private const string Root = "calls";

    /// <summary>The name of the node.</summary>
    public string Node => Path.GetFileName(Path.GetDirectoryName(Folder))!;

    public string JobPath => Path.Combine(Folder, "job.json");

    /// <summary>JSON lines. A call has one line from before it is computed, and another with its outcome.</summary>
    public string CallsPath => Path.Combine(Folder, "calls.jsonl");

    /// <summary>The details of the last fault, and the end of the code's output then.</summary>
    public string FailurePath => Path.Combine(Folder, CodeStore.FailureName);

    /// <summary>The folder of one node's logs.</summary>
    public static string FolderOf(string state, string node) => Path.Combine(state, Root, node);

    /// <summary>The logs of all nodes of a state folder.</summary>
    public static IEnumerable<CallLog> AllIn(string state)
    {
        string root = Path.Combine(state, Root);
        string[] nodes = Directory.Exists(root) ? Directory.GetDirectories(root) : [];
        var folders = nodes.SelectMany(node => Directory.GetDirectories(node));
        var logs = folders.Select(folder => new CallLog(folder));
        return logs.Where(log => File.Exists(log.JobPath));
    }

    public string TablePathOf(LoggedCall call) => Path.Combine(Folder, $"released-{call.Number}");

    /// <summary>The file of the <see cref="KeptArguments"/>, if any were kept.</summary>
    public string ArgumentsPathOf(LoggedCall call) => Path.Combine(Folder, $"arguments-{call.Number}");

    /// <summary>The <see cref="KeptArguments"/> of a call; null if its line has no size of them.</summary>
    public MapValue? ReadArguments(LoggedCall call)
    {
        if (call.ArgumentsBytes is null)
        {
            return null;
        }

        string path = ArgumentsPathOf(call);
        var kept = File.Exists(path) ? ValueReader.ReadFile(path, KeptArguments.MaxBytes) as MapValue : new MapValue();
        if (kept is null || (call.OmittedArguments == 0 && SiteData.DigestOf(kept) != call.ArgumentsSha256))
        {
            throw new InvalidDataException($"{path} is damaged. Stop the node, and restore the file from a backup.");
        }

        return kept;
    }

    /// <summary>Null before the first call.</summary>
    public LoggedJob? ReadJob() => JsonLines.ReadWhole(JobPath, CallLogJson.Default.LoggedJob);

    /// <summary>The calls in their order. A last line that a crash has cut is ignored: nothing was computed or sent after it.</summary>
    /// <param name="length">The bytes of all complete lines.</param>
    public List<LoggedCall> ReadCalls(out long length)
    {
        byte[] bytes = ReadShared(CallsPath);
        var lines = bytes.AsSpan(0, bytes.AsSpan().LastIndexOf((byte)'\n') + 1);
        length = lines.Length;
        List<LoggedCall> calls = [];
        while (lines.IndexOf((byte)'\n') is >= 0 and int end)
        {
            var call = Parse(lines[..end]);
            if (call is null || call.Number != calls.Count + (call.Outcome is null ? 1 : 0) || call.Number == 0)
            {
                throw new InvalidDataException($"{CallsPath} is damaged. Stop the node, and restore the file from a backup.");
            }

            calls.RemoveRange(call.Number - 1, calls.Count - call.Number + 1);
            calls.Add(call);
            lines = lines[(end + 1)..];
        }

        return calls;
    }

    /// <summary>The table that a released call gave; null for any other call.</summary>
    public TableValue? ReadTable(LoggedCall call) => call.IsReleased ? ReadResult(TablePathOf(call), call) as TableValue : null;

    /// <summary>A result's file has the number of its call, and then the value. Null if it is missing, or of another call.</summary>
    public static CallValue? ReadResult(string path, LoggedCall call) =>
        File.Exists(path) && ValueReader.ReadFile(path, long.MaxValue) is MapValue stored && stored.Integer("call") == call.Number
            ? stored["result"]
            : null;

    private static LoggedCall? Parse(ReadOnlySpan<byte> line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, CallLogJson.Default.LoggedCall);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The owner's page and commands read while the node appends.</summary>
    private static byte[] ReadShared(string path)
    {
        if (!File.Exists(path))
        {
            return [];
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(LoggedJob))]
[JsonSerializable(typeof(LoggedCall))]
internal sealed partial class CallLogJson : JsonSerializerContext;
