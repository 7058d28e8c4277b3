using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Coordinator.Reports;

/// <summary>A run's results by round, stored as <c>report.json</c> in the run folder. Immutable.</summary>
internal sealed record RunReport
{
    public const string FileName = "report.json";

    /// <summary>The reason of a run that has not ended.</summary>
    public const string UnderWay = "under way";

    private const int MaxFindings = 100;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>The job's settings, by their keys.</summary>
    [JsonPropertyName("job")]
    public IReadOnlyDictionary<string, string> Job { get; init; } = new Dictionary<string, string>();

    [JsonPropertyName("succeeded")]
    public bool Succeeded { get; init; }

    /// <summary>Human-readable reason the run ended; <see cref="UnderWay"/> until then.</summary>
    [JsonPropertyName("reason")]
    public string Reason { get; init; } = "";

    /// <summary>Duration of the last election.</summary>
    [JsonPropertyName("electionSeconds")]
    public double ElectionSeconds { get; init; }

    /// <summary>Duration of the key agreement after that election.</summary>
    [JsonPropertyName("keySeconds")]
    public double KeySeconds { get; init; }

    /// <summary>The path of the last model, or null.</summary>
    [JsonPropertyName("checkpoint")]
    public string? Checkpoint { get; init; }

    /// <summary>The path of the best model, or null.</summary>
    [JsonPropertyName("best")]
    public string? Best { get; init; }

    /// <summary>The round that produced the best model.</summary>
    [JsonPropertyName("bestRound")]
    public ulong? BestRound { get; init; }

    [JsonPropertyName("reorganisations")]
    public IReadOnlyList<ReorganisationRow> Reorganisations { get; init; } = [];

    /// <summary>Committed and evaluated rounds, in order.</summary>
    [JsonPropertyName("rounds")]
    public IReadOnlyList<ReportedRound> Rounds { get; init; } = [];

    /// <summary>The evaluation rounds, in order.</summary>
    [JsonPropertyName("evaluations")]
    public IReadOnlyList<EvaluationRow> Evaluations { get; init; } = [];

    /// <summary>The guarantee of the last committed round; null before it.</summary>
    [JsonInclude]
    [JsonPropertyName("guarantee")]
    internal Learning.JobGuarantee? Guarantee { get; init; }

    /// <summary>The sites of a model; null for a query, and if they are unknown.</summary>
    [JsonInclude]
    [JsonPropertyName("sites")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ModelSites? Sites { get; init; }

    /// <summary>The SHA-256 of the examples on which the server evaluated the last round; null if they are not from a file.</summary>
    [JsonInclude]
    [JsonPropertyName("testSet")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? TestSet { get; init; }

    /// <summary>The parties that rounds ended without: a row for each party and reason.</summary>
    [JsonInclude]
    [JsonPropertyName("dropped")]
    internal IReadOnlyList<DroppedRow> Dropped { get; init; } = [];

    /// <summary>The run's diagnostics, with one for each row of <see cref="Dropped"/>.</summary>
    internal IReadOnlyList<Diagnostic> Diagnostics =>
        IsUncoded ? [.. Findings, .. Dropped.Select(row => GeneralCodes.OfText(row.Describe()))] : Written;

    /// <summary>The texts of the warnings, apart from those of dropped parties.</summary>
    [JsonInclude]
    [JsonPropertyName("notices")]
    internal IReadOnlyList<string> Notices => [.. Findings.WarningTexts()];

    /// <summary>The <see cref="Notices"/>, and a sentence for each row of <see cref="Dropped"/>.</summary>
    [JsonInclude]
    [JsonPropertyName("warnings")]
    internal IEnumerable<string> Warnings => Written.WarningTexts();

    /// <summary>The diagnostics that do not follow from <see cref="Dropped"/>.</summary>
    internal IReadOnlyList<Diagnostic> Findings { get; private init; } = [];

    [JsonInclude]
    [JsonPropertyName(DiagnosticJson.ListField)]
    private IReadOnlyList<Diagnostic> Written => [.. Findings, .. Dropped.Select(row => row.ToDiagnostic())];

    /// <summary>Whether its writer had no codes. Its dropped parties are then uncoded too, to match that writer's events.</summary>
    private bool IsUncoded { get; init; }

    /// <summary>The report with further diagnostics, each once. An owner's are left out, because a report gets passed on.</summary>
    internal RunReport WithDiagnostics(IEnumerable<Diagnostic> more)
    {
        var storable = more.Where(diagnostic => diagnostic.Audience != DiagnosticAudience.Owner)
            .Where(diagnostic => !diagnostic.Is(TrainingCodes.PartyDropped))
            .Select(diagnostic => diagnostic with { IsIgnored = false });
        return this with { Findings = [.. Findings.Concat(storable).WithoutRepeats().Take(MaxFindings)] };
    }

    /// <summary>The report without the diagnostics of a code that no longer holds.</summary>
    internal RunReport Without(DiagnosticCode code) => this with { Findings = [.. Findings.Where(diagnostic => !diagnostic.Is(code))] };

    /// <summary>Reads a report with its <see cref="ReportLog"/>; null where there is none.</summary>
    /// <exception cref="InvalidDataException">The file is not a run report.</exception>
    public static RunReport? Read(string path) => ReportLog.Complete(ReadFile(path), path);

    /// <summary>The report of a run folder; null if it has none that can be read.</summary>
    public static RunReport? InFolder(string folder)
    {
        try
        {
            return Read(Path.Combine(folder, FileName));
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static RunReport? ReadFile(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return Parse(File.ReadAllBytes(path));
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"{path} is not a run's report: {e.Message} Move it away to continue without the earlier rounds' rows.",
                e
            );
        }
    }

    /// <exception cref="JsonException">The JSON is not a run report.</exception>
    public static RunReport Parse(ReadOnlySpan<byte> json)
    {
        string text = JsonChecksum.Verify(Encoding.UTF8.GetString(json)) ?? throw new JsonException("It does not match its checksum.");
        var report = JsonSerializer.Deserialize<RunReport>(text) ?? new RunReport();
        var lists = JsonSerializer.Deserialize<StoredLists>(text) ?? new StoredLists(null, null);
        var uncoded = (lists.Texts ?? []).OfType<string>().Select(GeneralCodes.OfText);
        var diagnostics = lists.Records?.OfType<Diagnostic>() ?? uncoded;

        // Treat null fields as absent.
        return report.WithDiagnostics(diagnostics) with
        {
            Job = report.Job ?? new Dictionary<string, string>(),
            Reason = report.Reason ?? "",
            Sites = report.Sites is { IsComplete: true } ? report.Sites : null,
            Rounds = [.. (report.Rounds ?? []).OfType<ReportedRound>()],
            Evaluations = [.. (report.Evaluations ?? []).OfType<EvaluationRow>()],
            IsUncoded = lists.Records is null,
            Dropped = [.. (report.Dropped ?? []).Where(IsComplete)],
            Reorganisations = [.. (report.Reorganisations ?? []).OfType<ReorganisationRow>()],
        };

        static bool IsComplete(DroppedRow? row) => row is { Name: not null, Cause: not null, Reason: not null, Rounds.Count: > 0 };
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this);

    /// <summary>Replaces the file atomically.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Write access is denied.</exception>
    public void Write(string path)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(this, Indented);
        DurableFile.WriteShared(path, file =>
        {
            JsonChecksum.Write(json, file);
            file.Write("\n"u8);
        });
    }

    /// <summary>The sources of <see cref="Findings"/>. Texts without records get the general code.</summary>
    private sealed record StoredLists(
        [property: JsonPropertyName(DiagnosticJson.ListField)] Diagnostic?[]? Records,
        [property: JsonPropertyName("notices")] string?[]? Texts
    );
}
