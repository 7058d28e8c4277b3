using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>The analyst's description of a job of site functions that she opens or resumes.</summary>
/// <param name="File">The job file, or null.</param>
/// <param name="Set">Further keys, as KEY=VALUE.</param>
internal sealed record DriverOptions(string? File, string[] Set)
{
    /// <summary>The job to resume; null opens a new one.</summary>
    public uint? Number { get; init; }

    /// <summary>The job's name; null for the default.</summary>
    public string? Name { get; init; }

    /// <summary>Data like a site's, on which the layouts are learned; null draws rows from the schema.</summary>
    public string? Sample { get; init; }

    /// <summary>The interpreters and the sandbox for the job's code on this machine.</summary>
    public CodeSettings Code { get; init; } = new();

    /// <summary>A C# program's functions, for a job without code.</summary>
    public OwnFunctions? Functions { get; init; }

    /// <summary>Receives the reason for which a slow request waits, with the time since it began. It may quote the server.</summary>
    public Action<string, TimeSpan> Progress { get; init; } = (_, _) => { };

    /// <summary>The keys that the analyst has set, as written.</summary>
    public Dictionary<string, string> GivenKeys() => JobFile.Peek(File, Set);

    /// <summary>Reads the job, with these values for the keys that the analyst has not set.</summary>
    /// <exception cref="CliException">The job has another task.</exception>
    /// <exception cref="SettingsException">The job is invalid.</exception>
    public JobValues Read(IEnumerable<KeyValuePair<string, string>> others)
    {
        var given = GivenKeys();
        if (given.GetValueOrDefault(TaskRegistry.Key, FunctionsRun.Task) is not FunctionsRun.Task and var task)
        {
            throw new CliException($"task is {TextTable.Printable(task)}, but a driver calls site functions. Leave task out.");
        }

        var added = others.Where(key => !given.ContainsKey(key.Key)).Select(key => $"{key.Key}={key.Value}");
        return JobFile.Read(File, [.. added, .. Set, $"{TaskRegistry.Key}={FunctionsRun.Task}"]);
    }
}

/// <summary>Site functions that are objects of this process.</summary>
/// <param name="Marks">Their names and kinds.</param>
/// <param name="For">Binds them to a table, or to null in a job without a schema.</param>
internal sealed record OwnFunctions(IReadOnlyList<MarkedFunction> Marks, Func<TableValue?, ISiteFunctions> For)
{
    public static CliException BesideCode() =>
        new CliException("code is set, and C# functions are given too. A job has only one of them, so leave the other out.");
}

/// <summary>A call as the analyst writes it, before its layout is known.</summary>
internal sealed record DriverRequest(string Function, MapValue Arguments)
{
    /// <inheritdoc cref="CallRequest.SiteArguments"/>
    public MapValue? SiteArguments { get; init; }

    /// <summary>An example of the result, in place of a run on the sample: a map of arrays, or a released table.</summary>
    public CallValue? Returns { get; init; }

    /// <summary>The most rows of a released table; null for the limit of the function's mark.</summary>
    public int? MaxRows { get; init; }

    public static InvalidDataException TooLarge() =>
        new($"The call's arguments have more than {FunctionCall.MaxBytes >> 20} MiB, so nothing was sent. Split the call.");

    /// <inheritdoc cref="ArgumentCheck.Apply" path="/exception"/>
    public DriverRequest CheckedBy(ArgumentCheck check)
    {
        var bySite = SiteArguments is null ? null : new MapValue();
        foreach (var (site, own) in SiteArguments?.Items ?? [])
        {
            bySite!.Items[site] = own is MapValue arguments ? check.Apply(Function, arguments) : own;
        }

        return this with
        {
            Arguments = check.Apply(Function, Arguments),
            SiteArguments = bySite,
        };
    }
}
