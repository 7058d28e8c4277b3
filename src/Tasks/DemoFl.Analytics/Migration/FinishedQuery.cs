using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Migration;

/// <summary>
/// Statistics or a regression that release 2 finished. That release wrote no result files, so the last state is the only copy. It is only
/// read: <see cref="StudyMigration"/> and <see cref="StatisticsMigration"/> refuse it for every round.
/// </summary>
/// <param name="Reason">The reason with which the run ended.</param>
/// <param name="Result">The result.</param>
internal sealed record FinishedQuery(string Reason, TaskResult Result)
{
    /// <summary>Null for any other content, including a query that failed.</summary>
    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public static FinishedQuery? Find(ReadOnlyMemory<byte> content)
    {
        try
        {
            using var json = JsonDocument.Parse(content);
            var state = json.RootElement;
            if (state.ValueKind != JsonValueKind.Object || !state.TryGetProperty("stage", out var stage) || $"{stage}" != "Done")
            {
                return null;
            }

            // Later releases store the level, or the k-min of the default level.
            if (Has(state, "level") || Has(state, "minSites") || Has(state, "refusal"))
            {
                return null;
            }

            return Has(state, "inputs")
                ? state.Deserialize(Release2Json.Default.Release2Regression)!.Read()
                : Release2Statistics.Read(state.Deserialize(StatisticsStateJson.Default.StatisticsState)!);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Replaces the label of a result that was written as one of level audited. Release 2 had no levels.</summary>
    public static TaskResult Relabel(TaskResult result)
    {
        const string Level = "release-2";
        var warning = GeneralCodes.OfText("This query used the rounds of 0.1.0, which lack some rules of level strict.");
        string audited = result.Notes[^1];
        string label = $"{result.Details["sites"]} sites; protection level {Level}.";
        using var written = new StringWriter();
        result.Text!(written);
        string text = written.ToString().Replace(audited, label, StringComparison.Ordinal);
        result.Details["level"] = Level;
        return result with
        {
            Diagnostics = [.. result.Diagnostics, warning],
            Notes = [.. result.Notes.SkipLast(1), label],
            Page = result.Page?.Replace(audited, label, StringComparison.Ordinal),
            Text = output => output.Write(text),
        };
    }

    private static bool Has(JsonElement state, string member) =>
        state.TryGetProperty(member, out var value) && value.ValueKind != JsonValueKind.Null;
}

/// <summary>Ends the run of a <see cref="FinishedQuery"/> without a round, and leaves every other state to the query.</summary>
internal sealed class FinishedQueryRun(IRoundSubject query) : IRoundSubject
{
    public string Name => query.Name;

    public NextStep Next(SubjectState state) =>
        FinishedQuery.Find(state.Content) is { } finished ? new NextStep.End(true, finished.Reason) : query.Next(state);

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) => query.Take(state, order, sum);

    public SubjectReport Show(SubjectState state) => FinishedQuery.Find(state.Content) is null ? query.Show(state) : new SubjectReport();

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) => new FinishedQueryRun(query.WithGivenKeys(keys));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(Release2Regression))]
internal sealed partial class Release2Json : JsonSerializerContext;
