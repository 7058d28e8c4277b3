using DemoFl.Coordinator.Calls;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.Rounds.Reporting;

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

    public override bool CanSettle => true;

    public override bool NeedsTables => false;

    public override IEnumerable<PartyHandler> Handlers => [new(Name, Name, dataset => new FunctionsParty(dataset.Calls))];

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

    /// <summary>
    /// Lists the calls and the sites' versions. The totals have gone to the driver, and a driver that repeats the calls gets them again.
    /// </summary>
    public override TaskResult Result(string checkpoint)
    {
        string folder = Path.GetFullPath(Path.Combine(checkpoint, "..", ".."));
        var rows = new List<object?[]>();

        // A site may be upgraded in the course of a job, so each version is listed with the first call that has it.
        var firstCalls = new Dictionary<StatedVersion, int>();

        // A cluster's server may lack the answers of a time when it was away.
        for (string? path = checkpoint; File.Exists(path) && HeaderIn(path) is { } call; )
        {
            rows.Add([call.Position + 1, call.Function, call.IsReleased ? "released" : "summed", call.Numbers]);
            foreach (var version in VersionsIn(call))
            {
                firstCalls[version] = call.Position + 1;
            }

            path = call.Previous is null ? null : Path.Combine(folder, StoredCall.FileOf(call.Previous).Name);
        }

        rows.Reverse();
        var calls = new ResultTable("calls", "Answered calls", ["call", "function", "kind", "numbers"], [.. rows]);
        return new TaskResult("Site functions", firstCalls.Count == 0 ? [calls] : [calls, TableOf(firstCalls)]);
    }

    private static IEnumerable<StatedVersion> VersionsIn(CallRecord call) =>
        from site in call.Versions
        from package in site.Value.Packages
        select new StatedVersion(site.Key, package.Key, package.Value);

    private static ResultTable TableOf(Dictionary<StatedVersion, int> firstCalls)
    {
        var bySite = firstCalls.Keys.OrderBy(stated => stated.Site, StringComparer.Ordinal);
        var rows = bySite.Select(stated => new object?[] { stated.Site, stated.Package, stated.Version, firstCalls[stated] });
        return new ResultTable("versions", "Versions, as the sites state them", ["site", "package", "version", "from call"], [.. rows]);
    }

    private static CallRecord? HeaderIn(string path)
    {
        using var file = File.OpenRead(path);
        return CallRecord.Read(new ValueReader(file, file.Length));
    }

    private sealed record StatedVersion(string Site, string Package, string Version);
}
