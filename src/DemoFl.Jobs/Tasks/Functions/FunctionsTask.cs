using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Definitions;
using DemoFl.Functions;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>The analyst's own method: her driver calls functions at the sites, and gets their exact secure sums.</summary>
internal sealed class FunctionsTask : QueryTask
{
    public const string NeedsDriver =
        "task is functions, whose calls come from a driver. Open or rehearse the job from Python, R or C#, or submit it to a server that "
        + "runs with --service and use `demofl job call`.";

    public override string Name => FunctionsRun.Task;

    public override string Guide => "guides/site-functions.md";

    public override IReadOnlyList<JobSetting> Settings => FunctionKeys.All;

    public override IReadOnlyList<string> RequiredKeys => [];

    public override IReadOnlyList<string> KeysInState => [.. base.KeysInState, .. CohortKeys.Settings.Select(setting => setting.Key)];

    public override IReadOnlyList<string> SharedKeys => [.. KeysInState, TreeKeys.PartyDeadline.Key];

    public override bool IsDriven => true;

    public override bool NeedsTables => false;

    public override IEnumerable<PartyHandler> Handlers => [new(Name, Name, dataset => new FunctionsParty(dataset.Calls))];

    public override IReadOnlyList<NodeRequirement> Requirements { get; } =
    [new(Capabilities.SiteFunctions, "FUNCTIONS_UNKNOWN", "calls site functions") { IsOnlyForParties = true }];

    public override DatasetRefusal? RefusalOf(PartyDataset dataset) =>
        dataset.Calls is null ? new DatasetRefusal(FunctionsParty.NoFunctions, $"{FunctionsParty.NoFunctions}; use `demofl node`") : null;

    public override IEnumerable<(string Key, string Text)> SettingsIn(string announcedPlan) =>
        FunctionsRequest.Find(announcedPlan) is { } request ? FunctionKeys.TextsOf(request) : [];

    public override string? LevelObjection(JobValues values) =>
        values.IsPrivate || values.NamedLevel() is not null
            ? "task functions has no protection level and takes no epsilon, because its sums are exact. Leave them out."
            : null;

    public override string? Objection(JobValues values) => FunctionKeys.Objection(values);

    public override IEnumerable<Diagnostic> Diagnostics(JobValues values) =>
        FunctionKeys.RequestOf(values) is { Schema: not null } request ? new TableHandover(request).Warnings : [];

    public override IRunPlan Plan(JobValues values, string folder, int? olderCheckpoints) => throw new SettingsException(NeedsDriver);

    public override Job Create(JobValues values)
    {
        var request = FunctionKeys.RequestOf(values);
        if (request.Schema is not null)
        {
            _ = new TableHandover(request);
        }

        var begin = new SubjectState(ValueFormat.ToBytes([new TextValue(request.ToJson())]));
        var job = JobFactory.Make(values, new FunctionsRun(request.MaxCalls), begin, ResultLayout.MaxWords, request.MaxCalls, Name);
        return job with
        {
            Rules = job.Rules with { OnPartyLost = PartyLossPolicy.Wait, PartyDeadline = values.PartyDeadline },
            Description = job.Description with
            {
                Plan = request.ToJson(),
                WrittenPartyLoss = PartyLossPolicy.Wait,
                IdleDeadline = values.Get(FunctionKeys.IdleDeadline),
            },
        };
    }

    /// <summary>Lists the calls. Their totals have gone to the driver, and a driver that repeats the calls gets them again.</summary>
    public override TaskResult Result(string checkpoint)
    {
        string folder = Path.GetFullPath(Path.Combine(checkpoint, "..", ".."));
        var rows = new List<object?[]>();

        // A cluster's server may lack the answers of a time when it was away.
        for (string? path = checkpoint; File.Exists(path) && HeaderIn(path) is { } call; )
        {
            rows.Add([call.Position + 1, call.Function, call.IsReleased ? "released" : "summed", call.Numbers]);
            path = call.Previous is null ? null : Path.Combine(folder, StoredCall.FileOf(call.Previous).Name);
        }

        rows.Reverse();
        return new TaskResult("Site functions", [new("calls", "Answered calls", ["call", "function", "kind", "numbers"], [.. rows])]);
    }

    private static CallRecord? HeaderIn(string path)
    {
        using var file = File.OpenRead(path);
        return CallRecord.Read(new ValueReader(file, file.Length));
    }
}
