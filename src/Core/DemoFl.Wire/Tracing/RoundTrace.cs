using System.Diagnostics;
using System.Runtime.CompilerServices;
using DemoFl.Protocol;

namespace DemoFl.Wire.Tracing;

/// <summary>
/// The one trace of a round, to which the coordinator and every node add their spans. Its id follows from run and round, and the ids of the spans that
/// others hang on follow as well: no header travels for it.
/// </summary>
internal readonly record struct RoundTrace(RunId Run, Round Round)
{
    /// <summary>The trace's id, the same in every process.</summary>
    public ActivityTraceId Id => ActivityTraceId.CreateFromBytes(Derive("trace", default).ToArray().AsSpan(0, 16));

    /// <summary>The span of the whole round, the coordinator's.</summary>
    public ActivitySpanId Whole => SpanOf(default);

    /// <summary>The span of all that one node does in the round.</summary>
    public ActivitySpanId PartOf(NodeId node) => SpanOf(node.Value);

    /// <summary>Adds a span that is over. Does nothing when nobody listens to the source.</summary>
    public void Add(ActivitySource source, in RoundSpan span)
    {
        if (!source.HasListeners())
        {
            return;
        }

        // Recorded: who keeps a share of all rounds decides by the trace's id, and so alike everywhere.
        var place = new ActivityContext(Id, span.Parent, ActivityTraceFlags.Recorded, isRemote: span.Parent != default);
        using var activity = source.StartActivity(span.Name, ActivityKind.Internal, place, span.Tags, startTime: span.Began);
        if (activity is null)
        {
            return;
        }

        if (span.Id != default)
        {
            Name(activity, span.Id);
        }

        activity.SetStatus(span.Failed ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
        activity.SetEndTime((span.Began + span.Took).UtcDateTime);
    }

    /// <summary>
    /// The runtime draws every span's id and lets nobody choose it. Should another version keep it elsewhere, the trace is still one, and the nodes' spans
    /// lie beside the coordinator's instead of beneath it.
    /// </summary>
    private static void Name(Activity activity, ActivitySpanId id)
    {
        try
        {
            SpanIdOf(activity) = id.ToHexString();
        }
        catch (MissingFieldException)
        {
            // Said above.
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_spanId")]
    private static extern ref string? SpanIdOf(Activity activity);

    private ActivitySpanId SpanOf(Hash256 node) => ActivitySpanId.CreateFromBytes(Derive("span", node).ToArray().AsSpan(0, 8));

    private Hash256 Derive(string what, Hash256 node) =>
        new CanonicalWriter("telemetry").Text(what).UInt128(Run.Value).UInt64(Round.Value).Hash(node).ToHash();
}
