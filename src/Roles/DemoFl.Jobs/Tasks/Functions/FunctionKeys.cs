using DemoFl.Rounds.Functions;

namespace DemoFl.Jobs;

/// <summary>The job keys of site functions. Owners see them in the request, and nodes enforce all but the idle-deadline.</summary>
internal static class FunctionKeys
{
    public static readonly JobSetting<int> MaxCalls = QueryKey.Integer(
        "max-calls",
        100,
        1,
        FunctionsRequest.MostCalls,
        "the most calls that a site computes in the job, including failed and cancelled ones"
    );

    public static readonly JobSetting<int> MaxNumbers = QueryKey.Integer(
        "max-numbers",
        1_000_000,
        1,
        500_000_000,
        "the most numbers that a site gives in all calls together; a released table counts as full, and a text as eight numbers"
    );

    public static readonly JobSetting<string> Released = QueryKey.Text(
        "released",
        "NAME[,NAME...]",
        "the functions whose tables leave each site without being summed; a driver that can run the code fills this in",
        ','
    );

    public static readonly JobSetting<int> ReleasedRows = QueryKey.Integer(
        "released-rows",
        ReleasedLayout.DefaultMaxRows,
        1,
        ResultLayout.MaxNumbers,
        "the most rows that a site releases in one call; a driver that can run the code fills in the largest max_rows of its functions"
    );

    public static readonly JobSetting<string> TextColumns = QueryKey.Text(
        "text-columns",
        "COLUMN[,COLUMN...]",
        "the keys and columns of free text that the functions get; all others are withheld",
        ','
    );

    public static readonly JobSetting<TimeSpan> CallDeadline = JobSetting.Duration(
        "call-deadline",
        "1h",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromHours(23),
        "the time after which a site ends a function, and the call fails; it must be shorter than deadline-cap"
    );

    public static readonly JobSetting<TimeSpan> IdleDeadline = JobSetting.Duration(
        "idle-deadline",
        "8h",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(30),
        "the time without a call after which the job stops and the sites end its processes; a driver can still resume it"
    );

    public static readonly JobSetting<string> Rules = QueryKey.Text(
        "argument-rules",
        "JSON",
        "the functions' declarations of their arguments, which every node enforces; a driver that can run the code fills this in"
    );

    public static readonly JobSetting[] All =
    [
        MaxCalls,
        MaxNumbers,
        Released,
        ReleasedRows,
        TextColumns,
        CallDeadline,
        IdleDeadline,
        Rules,
    ];

    private static readonly TimeSpan TimeToLoadAndUpload = TimeSpan.FromMinutes(5);

    /// <summary>The job's terms for the owners.</summary>
    public static FunctionsRequest RequestOf(JobValues values) =>
        new()
        {
            Schema = values.HasSchema ? values.ReadSchema(values.Schema).ToFileJson() : null,
            Where = values.TextOf(CohortKeys.Where),
            Derive = values.TextOf(CohortKeys.Derive),
            Complete = values.TextOf(CohortKeys.Complete),
            TextColumns = NamesIn(values, TextColumns),
            MinRows = values.Get(TreeKeys.MinRows),
            MaxCalls = values.Get(MaxCalls),
            MaxNumbers = values.Get(MaxNumbers),
            Released = NamesIn(values, Released),
            ReleasedRows = values.Get(ReleasedRows),
            CallDeadline = values.Get(CallDeadline),
            Rules = RulesOf(values),
            MaySettle = values.SettleAfter() is not null,
        };

    /// <summary>Null if the key is unset or malformed.</summary>
    public static ArgumentRules? RulesOf(JobValues values) => values.TextOf(Rules) is { } json ? ArgumentRules.Find(json) : null;

    /// <summary>The error for declarations that are invalid, or that no call could meet; null if there is none.</summary>
    public static string? RulesObjection(JobValues values)
    {
        if (values.TextOf(Rules) is null)
        {
            return null;
        }

        var rules = RulesOf(values);
        if (rules is null || rules.Objection() is not null)
        {
            return $"{Rules.Key} is invalid: {rules?.Objection() ?? "it has another form"}. Leave it out, and a driver fills it in.";
        }

        bool namesSchema = rules.Has(ParameterKind.Column) || rules.Has(ParameterKind.Category);
        return namesSchema && !values.HasSchema
            ? "A parameter is declared as a column or a category, and schema is not set. Set it, or declare choices or a pattern."
            : null;
    }

    /// <summary>The keys that a request stands for.</summary>
    public static (string Key, string Text)[] TextsOf(FunctionsRequest request) =>
        [
            (CohortKeys.Where, request.Where ?? QueryKey.None),
            (CohortKeys.Derive, request.Derive ?? QueryKey.None),
            (CohortKeys.Complete, request.Complete ?? QueryKey.None),
            (TextColumns.Key, ListOf(request.TextColumns)),
            (TreeKeys.MinRows.Key, $"{request.MinRows}"),
            (MaxCalls.Key, $"{request.MaxCalls}"),
            (MaxNumbers.Key, $"{request.MaxNumbers}"),
            (Released.Key, ListOf(request.Released)),
            (ReleasedRows.Key, $"{request.ReleasedRows}"),
            (CallDeadline.Key, DurationText.Show(request.CallDeadline)),
        ];

    /// <summary>The error for keys that contradict each other, or null.</summary>
    public static string? Objection(JobValues values)
    {
        string[] ofTables = [TextColumns.Key, TreeKeys.MinRows.Key, .. CohortKeys.Settings.Select(setting => setting.Key)];
        if (!values.HasSchema && values.FirstChanged(ofTables) is { } key)
        {
            return $"{key} is set, and schema is not, so the functions get a file instead of a table. Set schema, or leave {key} out.";
        }

        if (NamesIn(values, Released).FirstOrDefault(name => !FunctionCall.IsName(name)) is { } invalid)
        {
            return $"released has '{Reporting.TextTable.Printable(invalid)}', which is no function's name. Separate the names by commas.";
        }

        if (!values.Delivery.HasLeaders)
        {
            return "layout is plain, which would show each site's result to the server, and task is functions. Leave layout out.";
        }

        if (values.Task.SitesOf(values).Length is var named && named > values.Parties)
        {
            return $"parties is {values.Parties}, but site functions need all {named} named sites in every sum. Leave parties out.";
        }

        if (values.KMin < values.Parties && values.SettleAfter() is null)
        {
            return $"k-min is {values.KMin}, but site functions need all {values.Parties} parties in every sum. Leave k-min out.";
        }

        return RulesObjection(values) ?? DeadlineObjection(values);
    }

    /// <summary>The upload-deadline if only close-deadline has fixed the deadlines; null if the usual one outlasts a call.</summary>
    public static string? UploadDeadlineFor(JobValues values)
    {
        var call = values.Get(CallDeadline);
        return call < values.UploadDeadline ? null : $"{(call + TimeToLoadAndUpload).TotalSeconds:0}s";
    }

    private static string? DeadlineObjection(JobValues values)
    {
        var limit = values.DeadlineCap is null ? DeadlineKeys.Upload : DeadlineKeys.Cap;
        if (values.Get(CallDeadline) < values.Get(limit))
        {
            return null;
        }

        return $"{limit.Key} is {values.Texts[limit.Key]}, so a round would end before call-deadline, which is "
            + $"{values.Texts[CallDeadline.Key]}. Raise {limit.Key}, or lower call-deadline.";
    }

    private static string ListOf(string[] names) => names is [] ? QueryKey.None : string.Join(',', names);

    private static string[] NamesIn(JobValues values, JobSetting<string> setting) =>
        [.. (values.TextOf(setting)?.Split(',', StringSplitOptions.TrimEntries) ?? []).Distinct().Order(StringComparer.Ordinal)];
}
