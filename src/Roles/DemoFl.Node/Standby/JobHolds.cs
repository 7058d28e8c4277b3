using DemoFl.Consent;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Node.Standby;

/// <summary>The jobs that a node has seen and not joined, by job number. Thread-safe.</summary>
/// <param name="gate">Permits the reasons that the server is told.</param>
internal sealed class JobHolds(AnswerGate gate)
{
    private readonly Lock _gate = new();
    private readonly ChangeSignal _change = new();
    private readonly OrderedDictionary<uint, Entry> _holds = [];
    private volatile bool _isPaused;

    /// <summary>Completes when a hold is set or removed, and when <see cref="IsPaused"/> changes.</summary>
    public Task Change => _change.Next;

    /// <summary>Whether the server is told that the owner has paused the node, also while there is no job.</summary>
    public bool IsPaused
    {
        get => _isPaused;
        set
        {
            _isPaused = value;
            _change.Raise();
        }
    }

    public JobHold[] ToWire() => [.. Snapshot().Select(entry => entry.ToWire())];

    /// <summary>The owner's message for each refused job.</summary>
    public IEnumerable<string> Refusals => Snapshot().Where(e => e.Holdup.Kind == HoldKind.Refused).Select(e => e.Message);

    public bool Has(RunId run) => Snapshot().Any(e => e.Run == run);

    /// <summary>Whether another look at this run would end in the same way.</summary>
    /// <param name="run">The run.</param>
    /// <param name="connection">The presence connection's number. After a restart, a server may have changed the job.</param>
    public bool Bars(RunId run, int connection)
    {
        var ofRun = Snapshot().Where(entry => entry.Run == run);
        return ofRun.Any(entry => entry.Connection == connection && !entry.Holdup.MayPass);
    }

    /// <summary>Sets a job's hold and returns whether its message is new.</summary>
    public bool Set(JobOffer offer, Holdup holdup, string message, int connection)
    {
        // Every job begins with a read. That notice depends on no row, and is no refusal for the node log.
        var permit = holdup == Holdup.Loading ? null : PermitOf(offer, holdup.Told);
        lock (_gate)
        {
            _holds.Remove(offer.Brief.Number, out var before);
            _holds[offer.Brief.Number] = new Entry(offer.Brief.Number, offer.Run, holdup, permit, message, connection)
            {
                // A project's job has weeks to find its sites, so a refusal must end it.
                IsFinal = holdup.IsFinal || (offer.Project is not "" && holdup is { Kind: HoldKind.Refused, MayPass: false }),
            };
            if (_holds.Count > NodeReports.MaxHolds)
            {
                _holds.RemoveAt(0);
            }

            _change.Raise();
            return before?.Run != offer.Run || before.Message != message;
        }
    }

    public void Remove(Func<uint, bool> job) => Remove(Snapshot().Where(e => job(e.Job)));

    public void RemoveLoading() => Remove(Snapshot().Where(e => e.Holdup.Kind == HoldKind.Loading));

    public void RemoveLifted() => Remove(Snapshot().Where(e => e.Holdup.IsLifted?.Invoke() == true));

    /// <summary>A reason is recorded once, however often the node tries again.</summary>
    private Permit PermitOf(JobOffer offer, string reason)
    {
        var same = Array.Find(Snapshot(), entry => entry.Run == offer.Run && entry.Permit?.Reason == reason);
        return same?.Permit ?? Permit.ForHold(gate, offer.Run, offer.Brief.Number, reason);
    }

    private void Remove(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries)
        {
            lock (_gate)
            {
                if (_holds.TryGetValue(entry.Job, out var now) && ReferenceEquals(now, entry))
                {
                    _holds.Remove(entry.Job);
                    _change.Raise();
                }
            }
        }
    }

    private Entry[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _holds.Values];
        }
    }

    private sealed record Entry(uint Job, RunId Run, Holdup Holdup, Permit? Permit, string Message, int Connection)
    {
        public bool IsFinal { get; init; }

        public JobHold ToWire()
        {
            Permit?.Require(Payload.Reason, Run, round: default);
            return NodeReports.Hold(Job, Holdup.Kind, Permit?.Reason ?? Holdup.Loading.Told, IsFinal, Holdup.IsQueued);
        }
    }
}
