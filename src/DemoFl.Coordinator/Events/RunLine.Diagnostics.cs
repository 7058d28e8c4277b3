using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Events;

// The events that are diagnostics. Text, the report and the console all read them through DiagnosticOf.
internal abstract partial record RunLine
{
    private const int NamesShown = 5;

    /// <summary>A warning with an event of its own, which event logs up to release 8 can contain.</summary>
    private const string ClippedScalesKind = "statisticsClipped";

    private const string ClippedScalesText =
        "before training, the parties' statistics of some columns were clipped, so they are badly scaled";

    /// <summary>The event <c>warning</c> or <c>note</c>.</summary>
    public static RunLine Of(Diagnostic diagnostic)
    {
        string reason = diagnostic.Text.TrimEnd('.');
        Finding line = diagnostic.IsWarning ? new Warning(reason) : new Note(reason);
        return line with { Diagnostic = diagnostic };
    }

    /// <summary>Null for an event that is no diagnostic. An earlier server's reasons are uncoded, as they are in its report.</summary>
    public static Diagnostic? DiagnosticOf(RunLine? line) =>
        line switch
        {
            Finding { Diagnostic: { } diagnostic } => diagnostic,
            Warning { Reason: { } reason } => GeneralCodes.OfText(reason),
            SgdFallback { Reason: { } reason } => GeneralCodes.OfText(reason),
            PreparationLimited { Reason: { } reason } => GeneralCodes.OfText(reason),
            ClassicalKeys m => TrainingCodes.EarlierNodeKeys.Of(
                m.Name,
                $"{m.Name} ({m.Node}) runs the first release, which lacks ML-KEM: its keys are not post-quantum, "
                    + "so recorded messages could be decrypted later. Set `hybrid-keys: true` to reject such nodes"
            ),
            LegacyNodes { Names: { } names } => OfLegacyNodes(names),
            Clipped { Harmless: false, Clipping: { } clipping } m => TrainingCodes.AveragingInexact.Of(
                clipping.Values > 0 ? "clip" : "max-samples",
                $"round {m.JobRound ?? m.Round} is not exact federated averaging: {clipping.Describe()}. See docs/guides/averaging.md."
            ),
            _ => null,
        };

    private static Diagnostic OfLegacyNodes(IReadOnlyList<string> names)
    {
        string shown = string.Join(", ", names.Take(NamesShown));
        string more = names.Count > NamesShown ? $" and {names.Count - NamesShown} more" : "";
        return TrainingCodes.EarlierNodesAveraging.Of(
            shown,
            $"nodes before version 0.3 are connected ({shown}{more}), so updates are clipped, "
                + "weights are capped at max-samples and parties do not evaluate. Upgrade them for exact averaging."
        );
    }

    /// <summary>An event that can carry a diagnostic.</summary>
    public abstract record Finding : RunLine
    {
        /// <summary>Null for harmless clipping, and in an earlier server's event.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        [JsonPropertyOrder(1)]
        public Diagnostic? Diagnostic { get; init; }
    }
}
