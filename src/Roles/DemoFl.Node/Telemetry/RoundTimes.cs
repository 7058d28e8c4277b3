using DemoFl.Wire.Tracing;

namespace DemoFl.Node.Telemetry;

/// <summary>How long a node takes for its part in each round: every step measured, and as a span of the round's trace. Thread-safe.</summary>
/// <param name="name">The node's, in the trace alone.</param>
/// <param name="node">Its id.</param>
/// <param name="clock">What it is measured by.</param>
internal sealed class RoundTimes(string name, NodeId node, TimeProvider clock)
{
    private readonly Lock _gate = new();
    private (RoundTrace Trace, Stretch Time, TimeSpan Took)? _part;

    /// <summary>Does a step and measures it, also when it fails.</summary>
    public async Task<T> OfAsync<T>(string step, RoundOrder spec, Func<Task<T>> work)
    {
        var (trace, time) = (new RoundTrace(spec.Run, spec.Round), new Stretch(clock));
        lock (_gate)
        {
            _part = _part?.Trace == trace ? _part : (trace, time, default);
        }

        string? failure = null;
        try
        {
            return await work();
        }
        catch (Exception e)
        {
            failure = e.GetType().FullName;
            throw;
        }
        finally
        {
            Took(step, trace, time, failure);
        }
    }

    /// <summary>Likewise without a result.</summary>
    public Task OfAsync(string step, RoundOrder spec, Func<Task> work) => OfAsync(step, spec, async () =>
    {
        await work();
        return true;
    });

    /// <summary>The round is over for this node: its part ended with the last step.</summary>
    public void Close()
    {
        lock (_gate)
        {
            if (_part is var (trace, time, took) && NodeMeter.Spans.HasListeners())
            {
                trace.Add(NodeMeter.Spans, new RoundSpan("node", time.Began, took)
                {
                    Id = trace.PartOf(node), Parent = trace.Whole, Tags = [new("demofl.node.name", name), new("demofl.node.id", node.ToString())],
                });
            }

            _part = null;
        }
    }

    private void Took(string step, RoundTrace trace, Stretch time, string? failure)
    {
        var took = time.Elapsed;
        lock (_gate)
        {
            _part = _part is { } part && part.Trace == trace ? part with { Took = part.Time.Elapsed } : _part;
        }

        KeyValuePair<string, object?> tag = new("demofl.step", step);
        KeyValuePair<string, object?>[] tags = failure is null ? [tag] : [tag, new("error.type", failure)];
        NodeMeter.StepTime.Record(took.TotalSeconds, tags);
        if (!NodeMeter.Spans.HasListeners())
        {
            return;
        }

        trace.Add(NodeMeter.Spans, new RoundSpan(step, time.Began, took) { Parent = trace.PartOf(node), Tags = tags, Failed = failure is not null });
    }
}
