using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Events;

// The events that are diagnostics. Text, the report and the console all read them through DiagnosticOf.
internal abstract partial record RunLine
{
    /// <summary>The event <c>warning</c> or <c>note</c>.</summary>
    public static RunLine Of(Diagnostic diagnostic)
    {
        string reason = diagnostic.Text.TrimEnd('.');
        Finding line = diagnostic.IsWarning ? new Warning(reason) : new Note(reason);
        return line with { Diagnostic = diagnostic };
    }

    /// <summary>Null for an event that is no diagnostic. A reason without a record gets the general code.</summary>
    public static Diagnostic? DiagnosticOf(RunLine? line) =>
        line switch
        {
            Finding { Diagnostic: { } diagnostic } => diagnostic,
            Warning { Reason: { } reason } => GeneralCodes.OfText(reason),
            SgdFallback { Reason: { } reason } => GeneralCodes.OfText(reason),
            PreparationLimited { Reason: { } reason } => GeneralCodes.OfText(reason),
            Clipped { Harmless: false, Clipping: { } clipping } m => TrainingCodes.AveragingInexact.Of(
                clipping.Values > 0 ? "clip" : "max-samples",
                $"round {m.JobRound ?? m.Round} is not exact federated averaging: {clipping.Describe()}. See docs/guides/averaging.md."
            ),
            _ => null,
        };

    /// <summary>An event that can carry a diagnostic.</summary>
    public abstract record Finding : RunLine
    {
        /// <summary>Null for harmless clipping and for an event that has only its reason.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        [JsonPropertyOrder(1)]
        public Diagnostic? Diagnostic { get; init; }
    }
}
