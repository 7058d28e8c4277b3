using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Disclosure;
using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Cli.Commands;

/// <summary>One job's calls of site functions at one node, in words for the command line and the owner's page.</summary>
internal sealed record CallHistory(CallLog Log, LoggedJob Job)
{
    public static readonly string[] Headings = ["call", "time (UTC)", "by", "function", "kind", "numbers", "outcome", "arguments"];

    /// <summary>Leaves the operators of a formula unescaped. The text is for a terminal, and not for a web page.</summary>
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public List<LoggedCall> Calls => field ??= Log.ReadCalls(out _);

    public string Title => RequestWords.Plain($"Job {Job.Number}{(Job.Name is "" ? "" : $" ({Job.Name})")} at {Log.Node}");

    /// <summary>The analyst, the code and the use of the limits.</summary>
    public string[] Summary
    {
        get
        {
            string author = Job.Author is "" ? "an unnamed analyst" : Job.Author;
            string purpose = Job.Purpose is "" ? "" : $" for \"{Job.Purpose}\"";
            string dataset = Job.Dataset is "" ? "" : $", on the dataset {Job.Dataset}";
            string code = Job.Code is "" ? "this party's own functions" : $"the code {Job.Code}";
            return
            [
                RequestWords.Plain($"Asked by {author}{purpose}{dataset}, with {code}."),
                $"It has used {Calls.Count:N0} of {Job.MaxCalls:N0} calls and {Numbers:N0} of {Job.MaxNumbers:N0} numbers.",
            ];
        }
    }

    /// <summary>The details of the job's last fault; empty if it had none.</summary>
    public string[] Failure => File.Exists(Log.FailurePath) ? File.ReadAllLines(Log.FailurePath) : [];

    private long Numbers => Calls.Sum(call => call.Numbers);

    /// <summary>The jobs of a state folder, oldest first.</summary>
    public static CallHistory[] In(string state, Func<string, bool> isOfNode) =>
        [
            .. from log in CallLog.AllIn(state)
            where isOfNode(log.Node)
            let job = log.ReadJob()!
            orderby job.Time
            select new CallHistory(log, job),
        ];

    public static string[] CellsOf(LoggedCall call) =>
        [
            $"{call.Number}",
            call.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
            RequestWords.Plain(call.Author ?? "not recorded"),
            call.Function,
            call.IsReleased ? "released" : "summed",
            $"{call.Numbers:N0}",
            call.Outcome ?? "unfinished",
            RequestWords.Plain(call.Arguments),
        ];

    /// <summary>The headings, and then the rows. Numbers have all their digits, because that is what has left the site.</summary>
    public static IEnumerable<string[]> CellsOf(TableValue table)
    {
        yield return [.. table.Columns.Select(column => RequestWords.Plain(column.Name))];
        for (int row = 0; row < table.Rows; row++)
        {
            yield return [.. table.Columns.Select(column => RequestWords.Plain(TextAt(column, row) ?? ""))];
        }
    }

    /// <summary>A heading, a line of JSON for each argument that the node has kept, and a remark on any others.</summary>
    public IEnumerable<string> ArgumentsOf(LoggedCall call)
    {
        if (Log.ReadArguments(call) is not { } arguments)
        {
            yield return $"Call {call.Number} of {call.Function} was logged with only the description above.";
            yield break;
        }

        string size = $"{call.ArgumentsBytes:N0} bytes of arguments";
        yield return $"Call {call.Number} of {call.Function} had {size}, SHA-256 {call.ArgumentsSha256}:";
        foreach (var (name, value) in ArgumentsJson.Of(arguments))
        {
            yield return RequestWords.Plain($"  {name} = {value?.ToJsonString(Readable) ?? "null"}");
        }

        if (call.OmittedArguments > 0)
        {
            yield return $"  Arguments left out: {call.OmittedArguments}. The node keeps {KeptArguments.MaxBytes >> 10} KiB of a call.";
        }
    }

    public JsonObject ToJson(bool withArguments)
    {
        var json = JsonSerializer.SerializeToNode(Job, CallLogJson.Default.LoggedJob)!.AsObject();
        json["node"] = Log.Node;
        json["calls"] = new JsonArray([.. Calls.Select(call => JsonOf(call, withArguments))]);
        json["failure"] = JsonOutput.ArrayOf(Failure);
        return json;
    }

    private static string? TextAt(ValueColumn column, int row)
    {
        if (column.Kind == ColumnKind.Text)
        {
            return column.Texts[row];
        }

        return double.IsNaN(column.Numbers[row]) ? null : column.Numbers[row].ToString("R", CultureInfo.InvariantCulture);
    }

    private JsonNode JsonOf(LoggedCall call, bool withArguments)
    {
        var json = JsonSerializer.SerializeToNode(call, CallLogJson.Default.LoggedCall)!;
        if (withArguments && Log.ReadArguments(call) is { } arguments)
        {
            json["wholeArguments"] = ArgumentsJson.Of(arguments);
        }

        if (Log.ReadTable(call) is { } table)
        {
            var columns = table.Columns.Select(column => KeyValuePair.Create(column.Name, (JsonNode?)JsonOf(column, table.Rows)));
            json["table"] = new JsonObject(columns);
        }

        return json;
    }

    /// <summary>JSON has no infinite numbers, so they are text.</summary>
    private static JsonArray JsonOf(ValueColumn column, int rows)
    {
        return new([.. Enumerable.Range(0, rows).Select(CellAt)]);

        JsonNode? CellAt(int row) =>
            column.Kind != ColumnKind.Text && double.IsFinite(column.Numbers[row])
                ? JsonValue.Create(column.Numbers[row])
                : JsonValue.Create(TextAt(column, row));
    }
}
