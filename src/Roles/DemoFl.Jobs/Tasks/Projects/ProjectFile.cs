using System.Globalization;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Privacy;
using DemoFl.Reporting;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

/// <summary>The keys with which an analyst proposes a project. An owner narrows it with some of the same.</summary>
internal sealed class ProjectFile
{
    /// <summary>The keys of a <see cref="ProjectScope"/>. Only an owner sets <c>columns</c>; a proposal has its schema's.</summary>
    public static readonly string[] OwnerKeys =
    [
        "analysts",
        "work",
        "columns",
        "ends",
        "risk",
        "free-arguments",
        "exact-curves",
        "max-questions",
        "max-calls",
        "max-numbers",
        "max-released-rows",
        "max-rounds",
        "max-workspace",
        "max-kept-columns",
    ];

    public static readonly string[] AnalystKeys =
    [
        "name",
        "purpose",
        "sites",
        "min-sites",
        "leaders",
        "dataset",
        "schema",
        "where",
        .. OwnerKeys.Except(["columns"]),
    ];

    private const int UsualLeaders = 3;
    private const int MaxPurposeLength = 300;
    private const int MostKeptColumns = 10_000;

    private static readonly ProjectCounts UsualLimits = new(
        Questions: 200,
        Calls: 1_000,
        Numbers: 1_000_000,
        ReleasedRows: 0,
        Rounds: 10_000
    );

    private readonly Dictionary<string, (string Text, SettingPlace Place)> _given = [];
    private readonly List<SettingError> _errors = [];
    private readonly string? _path;

    private ProjectFile(string? path, IEnumerable<string> overrides, string[] keys)
    {
        _path = path;
        var form = new SettingsFile("project file", "project propose", keys);
        foreach (var entry in path is null ? [] : form.Read(path, _errors))
        {
            Take(entry.Key, entry.Texts, entry.Place);
        }

        foreach (string entry in overrides)
        {
            var place = new SettingPlace($"--set {Excerpt.Of(entry)}");
            if (entry.Split('=', 2) is not [var key, var text])
            {
                _errors.Add(new SettingError(place, "write key=value."));
            }
            else if (!form.Keys.Has(key))
            {
                _errors.Add(form.Keys.Unknown(place, key));
            }
            else
            {
                Take(key, JobFile.ListIn(text) ?? [text], place);
            }
        }
    }

    /// <summary>Reads a proposal.</summary>
    /// <param name="path">The file, or null.</param>
    /// <param name="overrides">Each <c>key=value</c>.</param>
    /// <param name="analyst">The user who proposes it, and by default its only analyst.</param>
    /// <param name="today">The first day on which it may end.</param>
    /// <exception cref="SettingsException">The keys are invalid; lists every error.</exception>
    /// <exception cref="InvalidDataException">The schema is missing or invalid.</exception>
    public static ProjectTerms Read(string? path, IEnumerable<string> overrides, string analyst, DateOnly today) =>
        new ProjectFile(path, overrides, AnalystKeys).ToTerms(analyst, today);

    /// <summary>An owner's scope with some keys changed.</summary>
    /// <exception cref="SettingsException">A key is invalid, or would allow more than the analyst has proposed.</exception>
    public static ProjectScope Narrow(ProjectTerms terms, ProjectScope present, IEnumerable<string> changes)
    {
        var file = new ProjectFile(path: null, changes, OwnerKeys);
        var scope = file.ScopeFrom(present);
        file.RequireNoErrors();
        if (scope.IsWithin(terms.Scope))
        {
            return scope;
        }

        string most = ProjectWords.Changes(terms, scope, scope.Within(terms.Scope));
        throw new SettingsException($"That would allow more than the analyst has proposed. Of those values, you can set: {most}.");
    }

    private static int? CountIn(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : null;

    private static string[] ListIn(string text) =>
        text == QueryKey.None ? [] : [.. text.Split(',', StringSplitOptions.TrimEntries).Distinct()];

    private void Take(string key, IReadOnlyList<string>? texts, SettingPlace place)
    {
        if (texts is null)
        {
            _errors.Add(new SettingError(place, $"{key} takes a value or a list, not a map."));
            return;
        }

        _given[key] = (string.Join(',', texts.DefaultIfEmpty(QueryKey.None)).Trim(), place);
    }

    private ProjectTerms ToTerms(string analyst, DateOnly today)
    {
        foreach (string key in ((string[])["purpose", "sites", "ends"]).Except(_given.Keys))
        {
            _errors.Add(new SettingError(null, $"{key} is not set, and a project needs it. See `demofl project propose --help`."));
        }

        string ofFile = Path.GetFileNameWithoutExtension(_path ?? "").Split('.')[0];
        _given.TryAdd("name", (ofFile, new SettingPlace("default")));
        string name = Text("name", "", "up to 40 letters, digits, - and _, beginning with a letter", ProjectTerms.IsName);
        string purpose = Text("purpose", "", $"one line of up to {MaxPurposeLength} characters", IsPurpose);
        string[] sites = QueueKeys.SitesIn(
            Text("sites", "", "two or more different names of sites", text => QueueKeys.SitesIn(text).Length > 1)
        );
        int minSites = Count("min-sites", sites.Length, TwoSites.Count, Math.Max(sites.Length, TwoSites.Count));
        int leaders = Count("leaders", Math.Min(UsualLeaders, minSites), 1, Math.Max(minSites, 1));
        string dataset = Text("dataset", "", "the name of a dataset", NodeName.IsValid);
        var schema = ReadSchema();
        string[] columns = schema is null ? [] : [.. ProjectRows.FieldsOf(schema).Select(field => schema.Fields[field].Name)];
        var work = schema is null ? ProjectWork.Training : ProjectWork.Studies;
        var scope = ScopeFrom(new ProjectScope([analyst], [work], columns, today, Risk.Low, FreeArguments: true, UsualLimits));
        string? cohort = ReadCohort(schema);
        RequireUsable(scope, today, hasSchema: schema is not null);
        string[] sorted = [.. sites.Order(StringComparer.Ordinal)];
        var terms = new ProjectTerms(name, purpose, sorted, minSites, leaders, dataset, schema?.ToFileJson(), cohort, scope);
        return terms.Text.Length <= ProjectTerms.MaxLength
            ? terms
            : throw new SettingsException("The project and its schema are larger than 1 MiB. Remove unused columns from the schema.");

        static bool IsPurpose(string text) => text.Length is > 0 and <= MaxPurposeLength && !text.Any(char.IsControl);
    }

    private void RequireUsable(ProjectScope scope, DateOnly today, bool hasSchema)
    {
        (bool Holds, string Complaint)[] faults =
        [
            (scope.Ends < today, $"ends is {scope.Ends:O}, which has passed. Set a later date."),
            (scope.Analysts is [] || scope.Work is [], "analysts or work is empty. Name at least one of each."),
            (!hasSchema && scope.Work.Contains(ProjectWork.Studies), "work has studies, and schema is not set. Set it."),
            (
                scope.KeptColumns > 0 && !(hasSchema && scope.Work.Contains(ProjectWork.Functions)),
                "max-kept-columns is set, and site functions compute such columns from a table. Set schema, and add functions to work."
            ),
        ];
        _errors.AddRange(faults.Where(fault => fault.Holds).Select(fault => new SettingError(null, fault.Complaint)));
        RequireNoErrors();
    }

    private ProjectScope ScopeFrom(ProjectScope usual)
    {
        var kinds = Enum.GetValues<ProjectWork>().ToDictionary(ProjectScope.NameOf);
        string[] usualWork = [.. usual.Work.Select(ProjectScope.NameOf)];
        string[] names = List("work", usualWork, string.Join(", ", kinds.Keys), kinds.ContainsKey);
        ProjectWork[] work = [.. names.Select(name => kinds[name]).Order()];
        string ends = Text("ends", $"{usual.Ends:O}", "a date, such as 2030-12-31", text => DateIn(text) is not null);
        string risk = Text("risk", $"{usual.Risk}", "low, medium", text => text is "low" or "medium");
        string free = Text("free-arguments", $"{usual.FreeArguments}", "false, true", text => bool.TryParse(text, out _));
        var limits = LimitsFrom(usual.Limits);
        string[] analysts = List("analysts", usual.Analysts, "the names of the server's users", IsName);
        string[] columns = List("columns", usual.Columns, "the names of the schema's columns", IsName);
        var highest = Enum.Parse<Risk>(risk, ignoreCase: true);
        return new ProjectScope(analysts, work, columns, DateIn(ends)!.Value, highest, bool.Parse(free), limits)
        {
            Workspace = Size("max-workspace", usual.Workspace),
            KeptColumns = Count("max-kept-columns", usual.KeptColumns, 0, MostKeptColumns),
            ExactCurves = bool.Parse(Text("exact-curves", $"{usual.ExactCurves}", "false, true", text => bool.TryParse(text, out _))),
        };

        static bool IsName(string text) => text is not "" && !text.Any(char.IsControl);

        static DateOnly? DateIn(string text) => DateOnly.TryParseExact(text, "O", out var date) ? date : null;
    }

    private ProjectCounts LimitsFrom(ProjectCounts usual) =>
        new(
            Limit("max-questions", usual.Questions),
            Limit("max-calls", usual.Calls),
            Limit("max-numbers", usual.Numbers),
            Limit("max-released-rows", usual.ReleasedRows),
            Limit("max-rounds", usual.Rounds)
        );

    /// <summary>A schema that is not in the working directory is looked for beside the project file.</summary>
    private TableSchema? ReadSchema()
    {
        if (Text("schema", QueryKey.None, "a schema file", text => text is not "") is not (not QueryKey.None and var file))
        {
            return null;
        }

        string located = HomePath.Locate(file);
        string beside = Path.Combine(Path.GetDirectoryName(_path) ?? "", file);
        var schema = TableSchema.Read(!File.Exists(located) && File.Exists(beside) ? beside : located);
        if (schema.Fields.Any(field => field.KeptBy is not null))
        {
            _errors.Add(new SettingError(null, "The schema has kept columns, which no new project has. Remove them."));
        }

        return schema;
    }

    private string? ReadCohort(TableSchema? schema)
    {
        if (!_given.TryGetValue("where", out var given) || given.Text == QueryKey.None)
        {
            return null;
        }

        if (schema is null)
        {
            _errors.Add(new SettingError(given.Place, "where needs a schema. Set schema, or leave where out."));
            return null;
        }

        try
        {
            // As in a job, the filter gets the spelling that is stored.
            var job = SubmittedExpressions.Apply(JobFile.Read(path: null, []).With(JobSettings.Named(CohortKeys.Where), given.Text)!);
            return new RowFilter(job.TextOf(CohortKeys.Where)!, schema).Text;
        }
        catch (ExpressionException e)
        {
            _errors.Add(new SettingError(given.Place, e.Message));
            return null;
        }
    }

    /// <summary>A key's text; the usual one if it is not given, or is invalid.</summary>
    private string Text(string key, string usual, string allowed, Func<string, bool> isValid)
    {
        if (!_given.TryGetValue(key, out var given))
        {
            return usual;
        }

        if (!isValid(given.Text))
        {
            _errors.Add(new SettingError(given.Place, $"{key} is '{Excerpt.Of(given.Text)}'; allowed: {allowed}."));
            return usual;
        }

        return given.Text;
    }

    private string[] List(string key, string[] usual, string allowed, Func<string, bool> isValid) =>
        Text(key, "", $"a list of {allowed}", text => ListIn(text).All(isValid)) is not "" and var list ? ListIn(list) : usual;

    private int Count(string key, int usual, int low, int high) =>
        CountIn(Text(key, $"{usual}", $"{low} to {high}", text => CountIn(text) is { } count && count >= low && count <= high))!.Value;

    private long Size(string key, long usual)
    {
        string text = Text(key, "", "0, or a size such as 500M or 8G", size => size is "0" || Bytes.Parse(size) is not null);
        return text is "" ? usual : Bytes.Parse(text) ?? 0;
    }

    private long Limit(string key, long usual)
    {
        return long.Parse(Text(key, $"{usual}", $"0 to {ProjectCounts.Most}", IsLimit), CultureInfo.InvariantCulture);

        static bool IsLimit(string text) =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long limit) && limit <= ProjectCounts.Most;
    }

    private void RequireNoErrors()
    {
        if (_errors.Count > 0)
        {
            throw new SettingsException([.. _errors]);
        }
    }
}
